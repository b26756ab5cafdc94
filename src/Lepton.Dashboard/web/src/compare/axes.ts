import { brief, figure } from "../parts/words";
import { isNumber, type Run } from "./runs";
import type { Brush } from "./settings";

/** A parameter or a metric as an axis. Words lie at 0, 1, 2 and so on, in their order. */
export interface Axis {
  key: string;
  name: string;
  isLog: boolean;
  valueOf: (run: Run) => number | undefined;
  text: (value: number) => string;
  ticks: number[];
  /** Where a value lies, from 0 to 1. */
  place: (value: number) => number;
  valueAt: (place: number) => number;
}

const mostTicks = 8;
/** Positive values that differ by more than this factor get a logarithmic axis. */
const wide = 30;

const fewer = (all: number[]) => all.filter((_, at) => at % Math.ceil(all.length / mostTicks) === 0);
const round = (value: number) => Number(value.toPrecision(10));

function linearTicks(from: number, to: number): number[] {
  if (to <= from) return [from];
  const power = 10 ** Math.floor(Math.log10((to - from) / 6));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((size) => (to - from) / size <= 6) ?? power * 10;
  const first = Math.ceil(from / step);
  return Array.from({ length: Math.floor(to / step) - first + 1 }, (_, at) => round((first + at) * step));
}

export function logTicks(from: number, to: number): number[] {
  if (to / from < 8) return linearTicks(from, to);
  const first = Math.floor(Math.log10(from));
  const powers = Array.from({ length: Math.ceil(Math.log10(to)) - first + 1 }, (_, at) => 10 ** (first + at));
  const all = powers.flatMap((power) => (to / from > 400 ? [1] : [1, 2, 5]).map((factor) => round(factor * power)));
  return fewer(all.filter((value) => value >= from && value <= to));
}

function axisOf(key: string, name: string, runs: Run[], valueOf: Axis["valueOf"], words?: string[]): Axis {
  const values = [...new Set(runs.flatMap((run) => valueOf(run) ?? []))].sort((a, b) => a - b);
  const [least = 0, most = 0] = [values[0], values.at(-1)];
  const isLog = !words && least > 0 && most > wide * least;
  const scaled = (value: number) => (isLog ? Math.log(value) : value);
  const span = scaled(most) - scaled(least);
  const isListed = words !== undefined || (key.startsWith("param.") && values.length <= 6);
  const number = (value: number) => (value > 0 && value < 1e-3 ? round(value).toExponential() : figure(value));
  return {
    key,
    name,
    isLog,
    valueOf,
    text: (value) => (words ? brief(words[value] ?? "").slice(0, 16) : number(value)),
    ticks: isListed ? fewer(values) : (isLog ? logTicks : linearTicks)(least, most),
    place: (value) => (span > 0 ? (scaled(value) - scaled(least)) / span : 0.5),
    valueAt: (place) => (isLog ? Math.exp(scaled(least) + place * span) : least + place * span),
  };
}

function parameterAxis(name: string, runs: Run[]): Axis {
  const given = (run: Run) => (Object.hasOwn(run.parameters, name) ? run.parameters[name] : undefined);
  const all = [...new Set(runs.flatMap((run) => given(run) ?? []))];
  const words = all.every(isNumber) ? undefined : all.sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const valueOf = (run: Run) => {
    const text = given(run);
    return text === undefined ? undefined : words ? words.indexOf(text) : Number(text);
  };
  return axisOf(`param.${name}`, name, runs, valueOf, words);
}

/** The parameters that differ between the tasks, then the metric. */
export function axesOf(runs: Run[], parameters: string[], metric: string): Axis[] {
  const differing = parameters.filter((name) => new Set(runs.map((run) => run.parameters[name])).size > 1);
  const last = axisOf(`metric.${metric}`, metric, runs, (run) => run.values.get(metric));
  return [...differing.map((name) => parameterAxis(name, runs)), last];
}

export const passes = (run: Run, axes: Axis[], brushes: Brush[]) =>
  brushes.every(({ axis, from, to }) => {
    const found = axes.find(({ key }) => key === axis);
    const value = found?.valueOf(run);
    return !found || (value !== undefined && value >= from && value <= to);
  });
