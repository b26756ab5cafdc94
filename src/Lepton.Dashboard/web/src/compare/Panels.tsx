import { useMemo } from "react";
import { Link } from "../frame/address";
import { Card, Panel } from "../parts/Card";
import { Dots } from "../parts/Dots";
import { Labels } from "../parts/Facts";
import { Empty } from "../parts/Notice";
import { isOver } from "../parts/TaskCells";
import { count, figure } from "../parts/words";
import type { Axis } from "./axes";
import { ChartControls, Choose } from "./Controls";
import { hovering } from "./hover";
import { MetricChart } from "./MetricChart";
import { parametersOf, type Run } from "./runs";
import { Swatch } from "./RunTable";
import type { Change, Settings } from "./settings";

const mostCharts = 48;
const mostInLegend = 8;

/** The best task with its result and parameters, and how far the others are. */
export function Standing({ runs, metric, hasGoal }: { runs: Run[]; metric: string; hasGoal: boolean }) {
  const best = runs.find((run) => run.isBest);
  const [curve, last] = [best?.curves.get(metric), best?.metrics[metric]];
  const counts = {
    running: runs.filter((run) => run.state === "Running").length,
    waiting: runs.filter((run) => run.state === "Pending").length,
    "stopped early": runs.filter((run) => run.stoppedEarly).length,
    "not succeeded": runs.filter((run) => isOver(run.state) && run.state !== "Succeeded").length,
    diverged: runs.filter((run) => run.nonFiniteMetrics).length,
  };
  const states = Object.entries(counts).flatMap(([state, n]) => (n > 0 ? `${count(n)} ${state}` : []));
  const whyNone = hasGoal ? "No task has succeeded with a finite value." : "Choose Lowest or Highest.";
  return (
    <div className="cards standing">
      <Card title="Best task" note={best ? <Labels of={best.parameters} /> : whyNone}>
        {best ? <Link href={`/tasks/${best.id}`}>★ {best.label}</Link> : "none yet"}
      </Card>
      <Card
        title={`Its ${metric}`}
        note={curve && last !== undefined && `last ${figure(last)}, min ${figure(curve.min)}, max ${figure(curve.max)}`}
      >
        {best?.values.has(metric) ? figure(best.values.get(metric)!) : "–"}
      </Card>
      <Card title="Tasks" note={states.join(", ")}>
        {count(runs.length)}
      </Card>
    </div>
  );
}

export function CurvePanel(props: { runs: Run[]; metrics: string[]; settings: Settings; change: Change }) {
  const { runs, metrics, settings, change } = props;
  const { selected, top, find } = settings;
  const drawn = useMemo(
    () => (selected.length > 0 ? runs.filter((run) => selected.includes(run.id)) : runs.slice(0, top)),
    [runs, selected, top],
  );
  const found = metrics.filter((name) => name.toLowerCase().includes(find.toLowerCase()));
  return (
    <Panel title="Curves" extra={<ChartControls settings={settings} change={change} />}>
      <div className="legend">
        {drawn.slice(0, mostInLegend).map((run) => (
          <Link key={run.id} href={`/tasks/${run.id}`} title={parametersOf(run)} {...hovering(run.id)}>
            <Swatch run={run} />
            {run.isBest ? <strong>{run.label} ★</strong> : run.label}
          </Link>
        ))}
        {drawn.length > mostInLegend && <span>and {count(drawn.length - mostInLegend)} more</span>}
        <span className="gap" />
        {drawn.some((run) => run.stoppedEarly) && <span>× stopped early</span>}
        <span>
          Showing {count(drawn.length)} of {count(runs.length)}
          {selected.length > 0 && (
            <button type="button" className="quiet" onClick={() => change({ tasks: null })}>
              Clear selection
            </button>
          )}
        </span>
      </div>
      <div className="charts large">
        {found.slice(0, mostCharts).map((metric) => (
          <MetricChart key={metric} metric={metric} runs={drawn} settings={settings} />
        ))}
      </div>
      {found.length === 0 && <Empty>No metric has “{find}” in its name.</Empty>}
      {found.length > mostCharts && (
        <p className="tail">
          Showing {mostCharts} of {count(found.length)} metrics. Find the others by name.
        </p>
      )}
    </Panel>
  );
}

/** The result of each task against one parameter. Tasks that were stopped early are hollow. */
export function Scatter(props: { runs: Run[]; axes: Axis[]; chosen: string; change: Change }) {
  const { runs, axes, chosen, change } = props;
  const [parameters, y] = [axes.slice(0, -1), axes.at(-1)!];
  const x = parameters.find((axis) => axis.name === chosen) ?? parameters[0]!;
  const dots = runs.flatMap((run) => {
    const [across, up] = [x.valueOf(run), y.valueOf(run)];
    return across === undefined || up === undefined ? [] : { x: across, y: up, isFar: run.stoppedEarly ?? false };
  });
  const side = ({ name, text, isLog, ticks }: Axis) => ({ name, text, isLog, at: ticks });
  const names = parameters.map((axis) => axis.name);
  return (
    <Panel
      title="Metric by parameter"
      extra={
        <div className="filters">
          {dots.some((dot) => dot.isFar) && <small>○ stopped early</small>}
          <Choose name="Parameter" values={names} value={x.name} change={(param) => change({ param })} />
        </div>
      }
    >
      <Dots name={y.name} dots={dots} x={side(x)} y={side(y)} height={290} />
    </Panel>
  );
}
