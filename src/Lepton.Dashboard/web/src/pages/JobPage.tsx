import { useState } from "react";
import { Link } from "../frame/address";
import { GrainLink } from "../grains/GrainLink";
import { api } from "../live/ask";
import { useLive } from "../live/useLive";
import { watchTasks } from "../live/watch";
import type { Goodput, JobDetail } from "../live/wire";
import { Panel, Title } from "../parts/Card";
import { Command } from "../parts/Command";
import { Confirm } from "../parts/Confirm";
import { DeleteJobs } from "../parts/DeleteJobs";
import { Facts, Labels } from "../parts/Facts";
import { Prose } from "../parts/Prose";
import { userFact } from "../parts/Users";
import { Durability } from "../parts/Holdings";
import { gpusOf } from "../parts/JobCells";
import { HoldNotice, JobChanges } from "../parts/JobChanges";
import { hasRunningMap, MapProgress } from "../parts/MapProgress";
import { Stack } from "../parts/Meter";
import { Notice } from "../parts/Notice";
import { Progress } from "../parts/Progress";
import { JobState } from "../parts/StateChip";
import { useNow } from "../parts/useNow";
import { clock, count, demand, duration, many, plain, since } from "../parts/words";
import { CurvesAndLog } from "../training/CurvesAndLog";
import { Incidents } from "../training/Incidents";
import { Interruptions } from "../training/Interruptions";
import { Retry } from "../training/Retry";
import { useMember } from "../training/useMember";
import { Vitals } from "../training/Vitals";
import { TaskList } from "./Tasks";

const isOver = (state: string) => ["Succeeded", "Failed", "Cancelled"].includes(state);

export function JobPage({ id }: { id: string }) {
  // The items of a map advance while no task changes, so the watch does not announce them.
  const [polls, setPolls] = useState(false);
  const live = useLive<JobDetail>(`${api}/jobs/${id}`, 1000, undefined, polls ? undefined : watchTasks);
  const now = useNow();
  const job = live.data;
  if (polls !== hasRunningMap(job)) setPolls(!polls);
  const goodput = useLive<Goodput>(job ? `${api}/jobs/${job.id}/goodput` : null, job?.endedAt ? 0 : 3000);
  const isOneRun = goodput.data ? goodput.data.runs === 1 : job?.tasks === 1 || job?.kind === "Gang";
  const { rank, choose, task, metrics } = useMember(isOneRun ? job : undefined);
  const progress = job?.progress ?? task?.progress;
  if (!job) {
    return (
      <>
        <Title>Job</Title>
        <Notice live={live} what={`job ${id}`} />
      </>
    );
  }
  return (
    <>
      <Title
        extra={
          <>
            <JobState job={job} />
            <span className="muted">{since(job.submittedAt, job.endedAt ?? job.lastHeardAt ?? now)}</span>
            {job.regions && (
              <span>
                {job.devices && `${gpusOf(job)} `}in {job.regions.join(", ")}
              </span>
            )}
            <span className="gap" />
            {isOneRun && job.tasks > 1 && (
              <label className="inline">
                Curves and log of
                <select value={rank} onChange={(event) => choose(Number(event.target.value))}>
                  {Array.from({ length: job.tasks }, (_, one) => (
                    <option key={one} value={one}>
                      {memberName(job, one)}
                    </option>
                  ))}
                </select>
              </label>
            )}
            <GrainLink kind="job" id={job.id} />
            <Link href={`/compare/${job.id}`}>Compare tasks</Link>
            <Link href={`/submit?from=${job.id}`}>Edit and resubmit</Link>
            <JobChanges job={job} done={live.again} />
            {isOver(job.state) ? (
              <>
                <Retry job={job} goodput={goodput.data} />
                <DeleteJobs of={{ job: job.id }} done={() => location.reload()} />
              </>
            ) : (
              <Confirm
                word="Cancel job"
                isGrave
                question={`All ${many(job.tasks, "task")} of ${job.name} will be cancelled. Finished tasks are not affected.`}
                line={`lepton cancel ${job.id}`}
                method="DELETE"
                url={`${api}/jobs/${job.id}`}
                done={live.again}
              />
            )}
          </>
        }
      >
        {job.name}
      </Title>
      {job.message && <div className="notice bad"><Prose text={job.message} /></div>}
      {job.lateSeconds !== undefined && (
        <div className="notice wait">Late: {duration(job.lateSeconds * 1000)} past its deadline.</div>
      )}
      <HoldNotice job={job} />
      <Interruptions progress={progress} task={task} now={now} />
      <Vitals goodput={goodput} transfer={progress?.checkpointTransfer} now={now}>
        <MapProgress job={job} />
        {progress && <Progress of={progress} now={now} />}
        {(!isOneRun || progress?.step === undefined || progress.unit) && <Groups job={job} />}
        <Roles job={job} />
        {job.groups.map(
          ({ name, elastic }) =>
            elastic?.size !== undefined && (
              <p key={name}>
                {name}: {elastic.size} at a time, of {elastic.min} to {elastic.max}
                {elastic.why && ` (${elastic.why})`}
              </p>
            ),
        )}
      </Vitals>
      {task && task.attempt > 0 && <CurvesAndLog task={task} metrics={metrics} />}
      <Incidents of={job.incidents ?? []} task={task} />
      <div className="two">
        <Panel title="Details" extra={<Command line={`lepton status ${job.id}`} />}>
          <Facts
            of={{
              Id: <code>{job.id}</code>,
              Queue: <Link href="/queues">{job.queue}</Link>,
              Priority: job.priority,
              User: userFact(job.user),
              Durability: <Durability job={job} />,
              Submitted: clock(job.submittedAt),
              Ended: job.endedAt && clock(job.endedAt),
              "Waits for": job.waitsFor?.map((other) => (
                <div key={other}>
                  <Link href={`/jobs/${other}`}>{other}</Link>
                </div>
              )),
              Retention: job.kept
                ? "kept, with its outputs, checkpoints and logs"
                : job.expiresAt && (
                    <>
                      deleted on {clock(job.expiresAt)}, unless you run <code>lepton keep {job.id}</code>
                    </>
                  ),
              Deleted: job.deleted?.map((one) => (
                <div key={`${one.part} ${one.region}`}>
                  {plain(one.part)} by {one.by}
                  {one.region && ` of ${one.region}`}, {clock(one.at)}
                </div>
              )),
              "Retry of": job.retryOf && <Link href={`/jobs/${job.retryOf}`}>{job.retryOf}</Link>,
              Labels: <Labels of={job.labels} />,
            }}
          />
        </Panel>
        <Panel title="Spec" extra={<Command line={`lepton get job ${job.id}`} />}>
          <pre className="text" tabIndex={0} aria-label="Spec">
            {job.spec}
          </pre>
        </Panel>
      </div>
      <TaskList job={job.id} />
    </>
  );
}

function memberName(job: JobDetail, task: number) {
  const role = job.groups[0]?.roles?.find((one) => task < one.firstTask + one.count);
  return role ? `${role.name}/${task - role.firstTask}` : `rank ${task}`;
}

function Roles({ job }: { job: JobDetail }) {
  return job.groups
    .flatMap((group) => group.roles ?? [])
    .map((role) => (
      <p key={role.firstTask}>
        Role <strong>{role.name}</strong>: {role.count} × {demand(role.demand)}
        {role.restartAlone && "; a failed member restarts alone"}
        {role.endsGang && "; ends the gang"}
      </p>
    ));
}

function Groups({ job }: { job: JobDetail }) {
  return job.groups.map((group) => {
    if (group.map) return null;
    const rest = group.total - group.succeeded - group.failed - group.cancelled - (group.superseded ?? 0);
    return (
      <Stack
        key={group.name}
        name={group.name}
        unit={count}
        pieces={[
          { name: "succeeded", amount: group.succeeded - (group.stoppedEarly ?? 0), look: "done" },
          { name: "stopped early", amount: group.stoppedEarly ?? 0, look: "held" },
          {
            name: group.ready ? "running or waiting" : "waiting for other tasks",
            amount: rest,
            look: "free",
          },
          { name: "failed", amount: group.failed, look: "broken" },
          { name: "cancelled", amount: group.cancelled, look: "ended" },
          { name: "superseded", amount: group.superseded ?? 0, look: "ended" },
        ].filter((piece) => piece.amount > 0)}
      />
    );
  });
}
