import type { ComparedRun, Comparison } from "../live/wire";
import { brief } from "../parts/words";
import type { Curves } from "./curves";
import type { Summary } from "./settings";
import type { Loaded } from "./useCurves";

/** A task as the page shows it. */
export interface Run extends ComparedRun {
  label: string;
  colour: string;
  isBest: boolean;
  curves: Curves;
  /** The chosen summary of each metric. */
  values: Map<string, number>;
}

export const isNumber = (text: string | undefined) =>
  text !== undefined && text.trim() !== "" && Number.isFinite(Number(text));

export const jobOf = (task: string) => task.slice(0, task.lastIndexOf("/"));
export const indexOf = (task: string) => Number(task.slice(task.lastIndexOf("/") + 1));

export const parametersOf = (run: Run) =>
  Object.entries(run.parameters)
    .map(([name, value]) => `${name}=${brief(value)}`)
    .join("  ");

/** Undefined if neither the user nor the metric's name says which end is good. */
export function isHighestBest({ ranking, goals }: Comparison, metric: string): boolean | undefined {
  if (metric === ranking?.metric) return ranking.directionUnknown ? undefined : ranking.highestFirst;
  return goals && Object.hasOwn(goals, metric) ? goals[metric] === "maximize" : undefined;
}

/** The best value of a metric without a known direction is its last. */
export function summaryOf(comparison: Comparison, metric: string, summary: Summary): Exclude<Summary, "best"> {
  if (summary !== "best") return summary;
  const isHigh = isHighestBest(comparison, metric);
  return isHigh === undefined ? "last" : isHigh ? "max" : "min";
}

/** Neighbours get hues far apart, and a task keeps its colour when its rank changes. */
function colourOf(index: number, job: number): string {
  return `hsl(${Math.round(210 + index * 137.5 + job * 59) % 360} 68% ${[54, 46, 62][(index + job) % 3]}%)`;
}

/**
 * The tasks, the best first. The server ranks by last values; other summaries are ranked here.
 * @param jobs The name of each job, by its id.
 */
export function runsOf(
  comparison: Comparison,
  loaded: ReadonlyMap<string, Loaded>,
  jobs: Map<string, string>,
  summary: Summary,
): Run[] {
  const { items, metrics, ranking } = comparison;
  const ids = [...jobs.keys()];
  const runs = items.map((item): Run => {
    const curves: Curves = loaded.get(item.id)?.curves ?? new Map();
    const values = new Map<string, number>();
    for (const metric of metrics) {
      const kind = summaryOf(comparison, metric, summary);
      const value = kind === "last" ? item.metrics[metric] : curves.get(metric)?.[kind];
      if (typeof value === "number") values.set(metric, value);
    }
    const name = item.nameInJob ?? `${item.name.split("/").at(-1)}/${indexOf(item.id)}`;
    const job = jobs.get(jobOf(item.id)) ?? jobOf(item.id);
    const label = jobs.size > 1 ? `${job}/${item.nameInJob ?? indexOf(item.id)}` : name;
    const colour = colourOf(indexOf(item.id), Math.max(0, ids.indexOf(jobOf(item.id))));
    return { ...item, label, colour, curves, values, isBest: item.id === ranking?.best };
  });
  if (!ranking || summaryOf(comparison, ranking.metric, summary) === "last") return runs;

  const valueOf = (run: Run) => run.values.get(ranking.metric);
  const tier = (run: Run) =>
    valueOf(run) === undefined ? 3 : run.nonFiniteMetrics ? 2 : run.state === "Succeeded" ? 0 : 1;
  const sign = ranking.highestFirst ? -1 : 1;
  runs.sort((a, b) => tier(a) - tier(b) || sign * ((valueOf(a) ?? 0) - (valueOf(b) ?? 0)));
  const isKnown = !ranking.directionUnknown && items.every((item) => loaded.has(item.id));
  return runs.map((run, at) => ({ ...run, isBest: at === 0 && isKnown && tier(run) === 0 }));
}
