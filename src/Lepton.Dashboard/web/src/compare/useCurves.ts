import { useEffect, useRef, useState } from "react";
import { AskError, ask, taskUrl } from "../live/ask";
import type { ComparedRun, TaskSeries } from "../live/wire";
import { isOver } from "../parts/TaskCells";
import { type Curves, curvesOf } from "./curves";

/** A browser has six connections to a server, and the rest of the page needs two. */
const atOnce = 4;
/** Drawing many tasks takes longer, so they are shown less often while they load. */
const showEveryMs = (tasks: number) => Math.max(400, 15 * tasks);
const longestQuery = 2000;

export interface Loaded {
  curves: Curves;
  /** Why curves are missing. They are asked for again. */
  trouble?: string | undefined;
  /** The task as it was before its curves were read. */
  of: ComparedRun;
}

const isCurrent = (run: ComparedRun, loaded: Loaded | undefined) =>
  loaded?.of === run || (loaded !== undefined && !loaded.trouble && isOver(run.state) && isOver(loaded.of.state));

async function load(run: ComparedRun, points: number, signal: AbortSignal, before?: Loaded): Promise<Loaded> {
  const names = Object.keys({ ...run.metrics, ...run.nonFiniteMetrics });
  if (names.length === 0) return { curves: new Map(), of: run };
  const named = names.map((name) => `&name=${encodeURIComponent(name)}`).join("");
  try {
    const url = `${taskUrl(run.id)}/metrics?points=${points}${named.length > longestQuery ? "" : named}`;
    const answer = await ask<TaskSeries>(url, signal);
    return { curves: curvesOf(answer.series), trouble: answer.missing?.[0]?.why, of: run };
  } catch (error) {
    if (!(error instanceof AskError)) throw error;
    return { curves: before?.curves ?? new Map(), trouble: error.message, of: run };
  }
}

/** Reads the curves of a finished task once, and those of a running task whenever the list is new. */
export function useCurves(runs: ComparedRun[]): ReadonlyMap<string, Loaded> {
  const [shown, show] = useState<ReadonlyMap<string, Loaded>>(new Map());
  const newest = useRef(runs);
  const wake = useRef(() => {});

  useEffect(() => {
    const stop = new AbortController();
    const all = new Map<string, Loaded>();
    let [isLoading, shownAt] = [false, 0];
    const stale = () => newest.current.filter((run) => !isCurrent(run, all.get(run.id)));
    const work = async (queue: ComparedRun[]) => {
      for (let run = queue.shift(); run; run = queue.shift()) {
        all.set(run.id, await load(run, newest.current.length > 100 ? 120 : 400, stop.signal, all.get(run.id)));
        if (Date.now() - shownAt < showEveryMs(all.size)) continue;
        shownAt = Date.now();
        show(new Map(all));
      }
    };
    const loadAll = async () => {
      isLoading = true;
      try {
        for (let queue = stale(); queue.length > 0; queue = stale()) {
          shownAt = Date.now();
          await Promise.all(Array.from({ length: atOnce }, () => work(queue)));
          show(new Map(all));
        }
      } catch (error) {
        if (!stop.signal.aborted) throw error;
      } finally {
        isLoading = false;
      }
    };
    wake.current = () => void (isLoading || loadAll());
    return () => stop.abort();
  }, []);

  useEffect(() => {
    newest.current = runs;
    wake.current();
  }, [runs]);
  return shown;
}
