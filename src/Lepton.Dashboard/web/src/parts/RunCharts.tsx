import { useState } from "react";
import { ask, query, taskUrl } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Rows } from "../live/useRows";
import { watchTasks } from "../live/watch";
import type { ComparedRun, Comparison, TaskSeries } from "../live/wire";
import { Chart, joined } from "./Chart";
import { Dots } from "./Dots";
import { Empty, Notice } from "./Notice";
import { isOver } from "./TaskCells";
import { brief, figure } from "./words";

export const isNumber = (text: string | undefined) =>
  text !== undefined && text.trim() !== "" && Number.isFinite(Number(text));

/** A task of the job in short. */
export const numberOf = (task: string) => task.slice(task.lastIndexOf("/") + 1);

function Choose({
  name,
  values,
  value,
  change,
}: {
  name: string;
  values: string[];
  value: string;
  change: (value: string) => void;
}) {
  return (
    <label>
      {name}
      <select value={value} onChange={(event) => change(event.target.value)}>
        {values.map((one) => (
          <option key={one}>{one}</option>
        ))}
      </select>
    </label>
  );
}

/** The last value of a metric for each run, beside the value of a parameter. */
export function Spread({
  rows,
  parameters,
  metrics,
}: {
  rows: Rows<ComparedRun, Comparison>;
  parameters: string[];
  metrics: string[];
}) {
  const [chosen, choose] = useState({ parameter: "", metric: "" });
  const parameter = parameters.includes(chosen.parameter) ? chosen.parameter : (parameters[0] ?? "");
  const metric = metrics.includes(chosen.metric) ? chosen.metric : metrics[0]!;
  const runs = rows.items.filter((run) => run.parameters[parameter] !== undefined && run.metrics[metric] !== undefined);
  // Words lie beside each other in their order; numbers at their value.
  const words = [...new Set(runs.map((run) => run.parameters[parameter]!))].sort((a, b) =>
    a.localeCompare(b, "en", { numeric: true }),
  );
  const areNumbers = words.every(isNumber);
  const dots = runs.map((run) => ({
    x: areNumbers ? Number(run.parameters[parameter]) : words.indexOf(run.parameters[parameter]!),
    y: run.metrics[metric]!,
  }));
  const isWide =
    areNumbers &&
    dots.every((dot) => dot.x > 0) &&
    Math.max(...dots.map((d) => d.x)) > 50 * Math.min(...dots.map((d) => d.x));
  if (parameters.length === 0) return <Empty>All tasks have the same parameters.</Empty>;
  return (
    <>
      <div className="filters">
        <Choose
          name="Parameter"
          values={parameters}
          value={parameter}
          change={(next) => choose({ parameter: next, metric })}
        />
        <Choose name="Metric" values={metrics} value={metric} change={(next) => choose({ parameter, metric: next })} />
      </div>
      <Dots
        key={`${parameter} ${metric}`}
        name={metric}
        dots={dots}
        x={
          areNumbers
            ? { name: parameter, text: figure, isLog: isWide, at: words.length <= 8 ? words.map(Number) : undefined }
            : { name: parameter, text: (at) => brief(words[at] ?? ""), at: words.map((_, index) => index) }
        }
        y={{ name: metric, text: figure }}
        height={220}
      />
    </>
  );
}

export const mostCurves = 6;

/** The curves of those runs whose region answers. */
async function askEach(urls: string, signal?: AbortSignal): Promise<TaskSeries[]> {
  const answers = await Promise.allSettled(urls.split("\n").map((url) => ask<TaskSeries>(url, signal)));
  const good = answers.filter((answer) => answer.status === "fulfilled");
  if (good.length === 0 && answers[0]?.status === "rejected") throw answers[0].reason;
  return good.map((answer) => answer.value);
}

/** A metric of several runs as curves. */
export function Curves({ tasks, runs, metrics }: { tasks: string[]; runs: ComparedRun[]; metrics: string[] }) {
  const [chosen, setMetric] = useState("");
  const metric = metrics.includes(chosen) ? chosen : metrics[0]!;
  const shown = tasks.slice(0, mostCurves);
  // What still runs reports all the time; what is over changes no more.
  const areOver = runs.every((run) => !shown.includes(run.id) || isOver(run.state));
  const urls = shown.map((task) => `${taskUrl(task)}/metrics${query({ name: metric, points: 300 })}`).join("\n");
  const live = useLive<TaskSeries[]>(urls || null, 5000, askEach, areOver ? watchTasks : undefined);
  const series = (live.data ?? live.last ?? []).flatMap((of) =>
    of.series.slice(-1).map((one) => ({ task: of.task, x: one.steps, values: one.values })),
  );
  const { x, values } = joined(series);
  const named = (task: string) => {
    const run = runs.find((r) => r.id === task);
    const about = Object.entries(run?.parameters ?? {})
      .map(([name, value]) => `${name}=${brief(value)}`)
      .join(" ");
    return `${run?.nameInJob ?? numberOf(task)} ${about}`.slice(0, 60);
  };
  return (
    <>
      <div className="filters">
        <Choose name="Metric" values={metrics} value={metric} change={setMetric} />
      </div>
      {series.length === 0 ? (
        live.data || live.error ? (
          <Empty>None of these tasks has reported {metric}.</Empty>
        ) : (
          <Notice live={live} what="curves" />
        )
      ) : (
        <Chart
          name={metric}
          of="step"
          x={x}
          lines={series.map((one, index) => ({ name: named(one.task), values: values[index]! }))}
          height={200}
          fits
        />
      )}
    </>
  );
}
