import { useEffect, useMemo, useState } from "react";
import { axesOf, passes } from "../compare/axes";
import { RankControls } from "../compare/Controls";
import { ChooseJobs, ChosenJobs, namesOf, useJobs } from "../compare/JobChoice";
import { CurvePanel, Scatter, Standing } from "../compare/Panels";
import { Parallel } from "../compare/Parallel";
import { runsOf } from "../compare/runs";
import { RunTable } from "../compare/RunTable";
import { type Settings, textOf, useSettings } from "../compare/settings";
import { useCurves } from "../compare/useCurves";
import { api, askAll, query } from "../live/ask";
import { useLive } from "../live/useLive";
import { watchTasks } from "../live/watch";
import type { Comparison, Job } from "../live/wire";
import { Panel, Title } from "../parts/Card";
import { Command } from "../parts/Command";
import { Missing, Notice } from "../parts/Notice";
import { quoted } from "../parts/quoted";
import { count, many } from "../parts/words";

const mostRuns = 1000;

const askRuns = <T,>(url: string, signal?: AbortSignal) => askAll(url, mostRuns, signal) as Promise<T>;

/** The tasks of one or several jobs: which parameters gave which results. */
export function Compare({ job }: { job: string }) {
  return job ? <Chosen first={job} /> : <ChooseJobs />;
}

function Chosen({ first }: { first: string }) {
  const [{ others }] = useSettings();
  const jobs = useJobs([first, ...others]);
  if (jobs.data) return <Compared jobs={jobs.data} />;
  return (
    <>
      <Title>Compare tasks</Title>
      <Notice live={jobs} what="jobs" />
    </>
  );
}

/** Without a chosen goal, the metric's name decides, as the last answer has told. */
function sortOf({ by, goal }: Settings, goals: Comparison["goals"]): string {
  return by ? `${(goal ?? goals?.[by]) === "maximize" ? "-" : ""}metric.${by}` : "best";
}

function useComparison(ids: string[], settings: Settings) {
  const tasks = ids.length > 1 ? { filter: `job:${ids.join(",")}` } : { job: ids[0] };
  const url = (sort: string) => `${api}/compare${query({ ...tasks, sort, limit: 500 })}`;
  const [known, setKnown] = useState<{ goals?: Comparison["goals"]; isBusy?: boolean }>({});
  const list = url(sortOf(settings, known.goals));
  // Metrics change without news, so running tasks are polled.
  const live = useLive<Comparison>(list, 2000, askRuns, known.isBusy ? undefined : watchTasks);
  const answer = live.error && !live.error.isAway ? undefined : (live.data ?? live.last);
  useEffect(() => {
    if (answer) setKnown({ goals: answer.goals, isBusy: answer.items.some((run) => run.state === "Running") });
  }, [answer]);
  const isGuess = settings.by !== "" && !settings.goal && !answer?.goals?.[settings.by];
  const comparison = useMemo(() => {
    if (!answer?.ranking || !isGuess) return answer;
    const { metric, highestFirst } = answer.ranking;
    return { ...answer, ranking: { metric, highestFirst, directionUnknown: true } };
  }, [answer, isGuess]);
  return { list, live, comparison };
}

function Compared({ jobs }: { jobs: Job[] }) {
  const [settings] = useSettings();
  const names = useMemo(() => namesOf(jobs), [jobs]);
  const { list, live, comparison } = useComparison([...names.keys()], settings);
  const ranking = settings.by ? comparison?.ranking : undefined;
  const by = ranking ? ` --by ${quoted(ranking.metric)} ${ranking.highestFirst ? "--highest" : "--lowest"}` : "";
  const extra = (
    <>
      <ChosenJobs names={names} />
      <span className="gap" />
      <a href={`${list}&format=csv`} download="runs.csv">
        Save as CSV
      </a>
      {names.size === 1 && <Command line={`lepton compare ${jobs[0]!.id}${by}`} />}
    </>
  );
  return (
    <>
      <Title extra={extra}>Compare</Title>
      <Missing of={comparison?.missing} />
      {comparison ? <Runs comparison={comparison} names={names} /> : <Notice live={live} what="tasks" />}
    </>
  );
}

function Runs({ comparison, names }: { comparison: Comparison; names: Map<string, string> }) {
  const [settings, change] = useSettings();
  const { summary, brushes } = settings;
  const { items, parameters, ranking, total } = comparison;
  const loaded = useCurves(items);
  const metric = ranking?.metric ?? "";
  const all = useMemo(() => runsOf(comparison, loaded, names, summary), [comparison, loaded, names, summary]);
  const axes = useMemo(() => axesOf(all, parameters, metric), [all, parameters, metric]);
  const runs = useMemo(() => all.filter((run) => passes(run, axes, brushes)), [all, axes, brushes]);
  const metrics = comparison.metrics.toSorted((a, b) => Number(b === metric) - Number(a === metric));
  const goal = !ranking || ranking.directionUnknown ? "" : ranking.highestFirst ? "maximize" : "minimize";
  const troubled = items.flatMap((run) => loaded.get(run.id)?.trouble ?? []);
  const unread = items.filter((run) => !loaded.has(run.id)).length;
  const clear = (
    <button type="button" className="quiet" onClick={() => change({ range: null })}>
      Clear ranges
    </button>
  );
  return (
    <>
      {total > items.length && (
        <div className="notice wait">
          Showing the best {count(items.length)} of {many(total, "task")}.
        </div>
      )}
      {troubled.length > 0 && (
        <div className="notice wait">
          The curves of {many(troubled.length, "task")} are incomplete. {troubled[0]}
        </div>
      )}
      {metrics.length === 0 ? (
        <div className="notice">
          No task has reported a metric yet. To report metrics from a program, see infra/docs/guides/metrics.md.
        </div>
      ) : (
        <>
          <div className="title">
            <RankControls metrics={metrics} metric={metric} goal={goal} settings={settings} change={change} />
            {unread > 0 && <small role="status">Loading the curves of {many(unread, "task")} …</small>}
          </div>
          <Standing runs={all} metric={metric} hasGoal={goal !== ""} />
          <CurvePanel runs={runs} metrics={metrics} settings={settings} change={change} />
          {axes.length > 1 && (
            <div className="two wide-left">
              <Panel
                title="Parallel coordinates"
                extra={brushes.length > 0 ? clear : <small>Drag along an axis to filter. Blue is better.</small>}
              >
                <Parallel
                  runs={all}
                  axes={axes}
                  isHighestBest={goal === "maximize"}
                  brushes={brushes}
                  brush={(next) => change({ range: textOf(next) })}
                />
              </Panel>
              <Scatter runs={runs} axes={axes} chosen={settings.parameter} change={change} />
            </div>
          )}
        </>
      )}
      <Panel title={many(runs.length, "task")} extra={<small>Select tasks to draw only their curves.</small>}>
        <RunTable runs={runs} comparison={comparison} metrics={metrics} settings={settings} change={change} />
      </Panel>
    </>
  );
}
