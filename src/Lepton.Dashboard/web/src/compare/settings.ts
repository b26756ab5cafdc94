import { useMemo } from "react";
import { useFilters } from "../frame/address";

export const summaries = [
  ["last", "Last"],
  ["best", "Best"],
  ["min", "Min"],
  ["max", "Max"],
] as const;

/** Which value of a curve stands for its run. */
export type Summary = (typeof summaries)[number][0];

/** The part of an axis that a run must cross. An axis of words counts them from 0. */
export interface Brush {
  axis: string;
  from: number;
  to: number;
}

export type Change = (changes: Record<string, string | null>) => void;
export type Settings = ReturnType<typeof read>;

export const mostSmoothing = 0.99;
export const usualTop = 50;

function read(search: string) {
  const given = new URLSearchParams(search);
  const text = (name: string) => given.get(name) ?? "";
  const list = (name: string) => [...new Set(text(name).split(",").filter(Boolean))];
  return {
    others: list("with"),
    by: text("by"),
    goal: ["minimize", "maximize"].find((goal) => goal === text("goal")),
    summary: summaries.find(([name]) => name === text("value"))?.[0] ?? "last",
    isLog: text("scale") === "log",
    isTime: text("x") === "time",
    smoothing: Math.min(mostSmoothing, Math.max(0, Number(text("smooth")) || 0)),
    top: Number(text("top")) >= 1 ? Math.floor(Number(text("top"))) : usualTop,
    find: text("find"),
    selected: list("tasks"),
    brushes: text("range").split("\n").flatMap(brushOf),
    parameter: text("param"),
    sort: text("sort") || "best",
  };
}

function brushOf(text: string): Brush[] {
  const [, axis, from, to] = /^(.+):([^:]+):([^:]+)$/.exec(text) ?? [];
  return axis && Number(from) <= Number(to) ? [{ axis, from: Number(from), to: Number(to) }] : [];
}

export const textOf = (brushes: Brush[]) =>
  brushes.map(({ axis, from, to }) => `${axis}:${+from.toPrecision(12)}:${+to.toPrecision(12)}`).join("\n");

/** All settings of the page live in its address. A value that makes no sense falls back to the default. */
export function useSettings(): [Settings, Change] {
  const [filters, change] = useFilters();
  const search = filters.toString();
  return [useMemo(() => read(search), [search]), change];
}
