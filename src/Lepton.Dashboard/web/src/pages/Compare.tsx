import { Link, useFilters } from "../frame/address";
import { api, query } from "../live/ask";
import { useLive } from "../live/useLive";
import { useRows } from "../live/useRows";
import { watchTasks } from "../live/watch";
import type { ComparedRun, Comparison, Job, Page } from "../live/wire";
import { Panel, Title } from "../parts/Card";
import { Command } from "../parts/Command";
import { LongTable } from "../parts/LongTable";
import { Empty, Missing, Notice } from "../parts/Notice";
import { Curves, isNumber, mostCurves, numberOf, Spread } from "../parts/RunCharts";
import { StateChip } from "../parts/StateChip";
import { Table } from "../parts/Table";
import { useNow } from "../parts/useNow";
import { type Ticks, useTicks } from "../parts/useTicks";
import { brief, clock, count, figure, many, since } from "../parts/words";

/** The runs of a sweep: which parameters gave which results. */
export function Compare({ job }: { job: string }) {
  return job ? <Runs job={job} /> : <Begin />;
}

function Begin() {
  const jobs = useLive<Page<Job>>(`${api}/jobs?sort=-submitted&limit=100`, 0);
  const sweeps = jobs.data?.items.filter((job) => job.tasks > 1) ?? [];
  return (
    <>
      <Title>Compare tasks</Title>
      <Panel title="Choose a job with several tasks">
        {!jobs.data ? (
          <Notice live={jobs} what="jobs" />
        ) : sweeps.length === 0 ? (
          <Empty>
            No job has several tasks yet. <Link href="/submit">Submit a sweep</Link>
          </Empty>
        ) : (
          <Table
            name="Sweeps"
            columns={[{ title: "Job" }, { title: "State" }, { title: "Tasks", isNumber: true }, { title: "Submitted" }]}
          >
            {sweeps.slice(0, 30).map((job) => (
              <tr key={job.id}>
                <td>
                  <Link href={`/compare/${job.id}`}>{job.name}</Link>
                </td>
                <td>
                  <StateChip state={job.state} />
                </td>
                <td className="number">{count(job.tasks)}</td>
                <td>{clock(job.submittedAt)}</td>
              </tr>
            ))}
          </Table>
        )}
      </Panel>
    </>
  );
}

function Runs({ job }: { job: string }) {
  const [filters, change] = useFilters();
  const sort = filters.get("sort") || "best";
  const list = `${api}/compare${query({ job, sort })}`;
  const rows = useRows<ComparedRun, Comparison>(list, watchTasks);
  const ticks = useTicks();
  const { parameters = [], metrics: known = [], ranking } = rows.page ?? {};
  // What most runs report comes first: a job may end with a task that reports something of its own.
  const reporting = (name: string) => rows.items.slice(0, 100).filter((run) => run.metrics[name] !== undefined).length;
  const decides = (name: string) => Number(name === ranking?.metric);
  const metrics = known.toSorted((a, b) => decides(b) - decides(a) || reporting(b) - reporting(a));
  const columns = [
    { title: "Task" },
    { title: "State", sort: "state" },
    ...parameters.map((name) => ({
      title: name,
      sort: `param.${name}`,
      isNumber: rows.items.every((run) => isNumber(run.parameters[name])),
    })),
    ...metrics.map((name) => ({
      title: parameters.includes(name) ? `metric.${name}` : name,
      sort: `metric.${name}`,
      isNumber: true,
    })),
    { title: "Duration", sort: "run", isNumber: true },
  ];
  // A click on a column may put the worst first, so only the server's own choice has a best task.
  const best = sort === "best" ? ranking?.best : undefined;
  const by = /^-?metric\.(.*)$/.exec(sort)?.[1];
  // A diverged curve would flatten all others, so it is drawn only when it is selected.
  const finite = rows.items.filter((run) => run.nonFiniteMetrics?.[ranking?.metric ?? ""] === undefined);
  const drawn = (finite.length > 0 ? finite : rows.items).slice(0, mostCurves).map((run) => run.id);
  return (
    <>
      <Title
        extra={
          <>
            <Link href={`/jobs/${job}`}>Job details</Link>
            <span className="gap" />
            <a href={`${list}&format=csv`} download="runs.csv">
              Save as CSV
            </a>
            <Command
              line={`lepton compare ${job}${by ? ` --by ${by} ${sort.startsWith("-") ? "--highest" : "--lowest"}` : ""}`}
            />
          </>
        }
      >
        Compare tasks
      </Title>
      <Missing of={rows.missing} />
      {rows.total === undefined ? (
        <Notice live={{ data: undefined, error: rows.error }} what="tasks" />
      ) : (
        <>
          {metrics.length === 0 ? (
            <div className="notice">
              No task has reported a metric yet. To report metrics from a program, see infra/docs/metrics.md.
            </div>
          ) : (
            <div className="two">
              <Panel title="Metric by parameter">
                <Spread rows={rows} parameters={parameters} metrics={metrics} />
              </Panel>
              <Panel
                title="Curves"
                extra={
                  <small>
                    {ticks.all.length > 0
                      ? `Showing ${count(ticks.all.length)} selected of ${count(rows.total)}`
                      : `Showing ${drawn.length} of ${count(rows.total)}. Select tasks below.`}
                  </small>
                }
              >
                <Curves
                  tasks={ticks.all.length > 0 ? ticks.all : drawn}
                  runs={rows.items}
                  metrics={metrics}
                />
              </Panel>
            </div>
          )}
          <Panel title={many(rows.total, "task")} extra={ranking && <small>{rankingWords(ranking)}</small>}>
            <LongTable
              name="Tasks"
              rows={rows}
              columns={columns}
              order={{ sort, change: (next) => change({ sort: next }) }}
              id={(run) => run.id}
              cells={(run) => (
                <Cells run={run} parameters={parameters} metrics={metrics} ticks={ticks} isBest={run.id === best} />
              )}
            />
          </Panel>
        </>
      )}
    </>
  );
}

function rankingWords({ metric, highestFirst, directionUnknown }: NonNullable<Comparison["ranking"]>) {
  const guess = directionUnknown ? ", which is a guess" : "";
  return `${highestFirst ? "Highest" : "Lowest"} ${metric} first${guess}. Failed and diverged tasks come last.`;
}

function Cells({
  run,
  parameters,
  metrics,
  ticks,
  isBest,
}: {
  run: ComparedRun;
  parameters: string[];
  metrics: string[];
  ticks: Ticks;
  isBest: boolean;
}) {
  const now = useNow();
  return (
    <>
      <td>
        <input
          type="checkbox"
          aria-label={`Curve of ${run.id}`}
          checked={ticks.has(run.id)}
          disabled={ticks.all.length >= mostCurves && !ticks.has(run.id)}
          onChange={() => ticks.turn(run.id)}
        />{" "}
        <Link href={`/tasks/${run.id}`}>{run.nameInJob ?? numberOf(run.id)}</Link>
        {isBest && <strong> best</strong>}
      </td>
      <td>
        <StateChip state={run.state} />
      </td>
      {parameters.map((name) => (
        <td key={name} className={isNumber(run.parameters[name]) ? "number" : "narrow"} title={run.parameters[name]}>
          {brief(run.parameters[name] ?? "")}
        </td>
      ))}
      {metrics.map((name) => (
        <td key={name} className="number">
          {run.metrics[name] === undefined ? run.nonFiniteMetrics?.[name] : figure(run.metrics[name])}
        </td>
      ))}
      <td className="number">{run.startedAt && since(run.startedAt, run.endedAt ?? now)}</td>
    </>
  );
}
