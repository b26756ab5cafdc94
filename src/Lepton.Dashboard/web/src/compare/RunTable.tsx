import { Link } from "../frame/address";
import type { Rows } from "../live/useRows";
import type { Comparison } from "../live/wire";
import { LongTable } from "../parts/LongTable";
import { TaskState } from "../parts/StateChip";
import { nonFinite } from "../parts/taskWords";
import { useNow } from "../parts/useNow";
import { brief, duration, figure } from "../parts/words";
import { hovering } from "./hover";
import { isNumber, type Run, summaryOf } from "./runs";
import type { Change, Settings } from "./settings";

const msOf = (run: Run, now: number) =>
  run.startedAt ? new Date(run.endedAt ?? now).getTime() - new Date(run.startedAt).getTime() : undefined;

function keyOf(run: Run, column: string): number | string | undefined {
  if (column === "state") return `${run.state} ${run.stoppedEarly ?? ""}`;
  if (column === "run") return msOf(run, Date.now());
  if (column.startsWith("metric.")) return run.values.get(column.slice("metric.".length));
  const text = run.parameters[column.slice("param.".length)];
  return isNumber(text) ? Number(text) : text;
}

/** Tasks without a value come last in both directions. */
function sorted(runs: Run[], sort: string): Run[] {
  if (sort === "best") return runs;
  const [column, sign] = sort.startsWith("-") ? [sort.slice(1), -1] : [sort, 1];
  return runs.toSorted((one, other) => {
    const [a, b] = [keyOf(one, column), keyOf(other, column)];
    if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
    return sign * (typeof a === "number" && typeof b === "number" ? a - b : String(a).localeCompare(String(b)));
  });
}

export const Swatch = ({ run }: { run: Run }) => (
  <i className="swatch" style={{ background: run.isBest ? "var(--text)" : run.colour }} />
);

function Duration({ run }: { run: Run }) {
  const ms = msOf(run, useNow());
  return ms === undefined ? null : duration(ms);
}

interface Props {
  runs: Run[];
  comparison: Comparison;
  metrics: string[];
  settings: Settings;
  change: Change;
}

export function RunTable({ runs, comparison, metrics, settings: { sort, summary, selected }, change }: Props) {
  const { parameters, missing } = comparison;
  const titleOf = (metric: string) =>
    summary !== "last"
      ? `${metric} (${summaryOf(comparison, metric, summary)})`
      : `${parameters.includes(metric) ? "metric." : ""}${metric}`;
  const columns = [
    { title: "Task" },
    { title: "State", sort: "state" },
    ...parameters.map((name) => ({
      title: name,
      sort: `param.${name}`,
      isNumber: runs.every((run) => run.parameters[name] === undefined || isNumber(run.parameters[name])),
    })),
    ...metrics.map((name) => ({ title: titleOf(name), sort: `metric.${name}`, isNumber: true })),
    { title: "Duration", sort: "run", isNumber: true },
  ];
  const turn = (id: string) =>
    change({ tasks: (selected.includes(id) ? selected.filter((one) => one !== id) : [...selected, id]).join(",") });
  const rows: Rows<Run> = {
    items: sorted(runs, sort),
    total: runs.length,
    missing,
    page: undefined,
    error: undefined,
    isOld: false,
    see: () => {},
    again: () => {},
  };
  const cells = (run: Run) => (
    <>
      <td {...hovering(run.id)}>
        <input
          type="checkbox"
          aria-label={`Curve of ${run.id}`}
          checked={selected.includes(run.id)}
          onChange={() => turn(run.id)}
        />{" "}
        <Swatch run={run} /> <Link href={`/tasks/${run.id}`}>{run.label}</Link>
        {run.isBest && <strong> ★ best</strong>}
      </td>
      <td>
        <TaskState task={run} /> {run.nonFiniteMetrics && <small title={nonFinite(run).join()}>diverged</small>}
      </td>
      {parameters.map((name) => (
        <td key={name} className={isNumber(run.parameters[name]) ? "number" : "narrow"} title={run.parameters[name]}>
          {brief(run.parameters[name] ?? "")}
        </td>
      ))}
      {metrics.map((name) => (
        <td key={name} className="number">
          {run.values.has(name) ? figure(run.values.get(name)!) : run.nonFiniteMetrics?.[name]}
        </td>
      ))}
      <td className="number">
        <Duration run={run} />
      </td>
    </>
  );
  const order = { sort, change: (next: string) => change({ sort: next }) };
  return <LongTable name="Tasks" rows={rows} columns={columns} order={order} id={(run) => run.id} cells={cells} />;
}
