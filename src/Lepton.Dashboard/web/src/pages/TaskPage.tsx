import { useState } from "react";
import { Link } from "../frame/address";
import { GrainLink } from "../grains/GrainLink";
import { api, query, taskUrl } from "../live/ask";
import { useLive } from "../live/useLive";
import { useFleet, watchTasks } from "../live/watch";
import type { Explanation, FleetEvent, Goodput, JobDetail, Page, TaskDetail, TaskSeries } from "../live/wire";
import { Panel, Title } from "../parts/Card";
import { Command } from "../parts/Command";
import { Confirm } from "../parts/Confirm";
import { DeviceCurves, isOfDevice } from "../parts/DeviceCurves";
import { Facts, Labels } from "../parts/Facts";
import { Prose } from "../parts/Prose";
import { userFact } from "../parts/Users";
import { HostCurves } from "../parts/HostCurves";
import { LastHeard } from "../parts/LastHeard";
import { Meter } from "../parts/Meter";
import { Missing, Notice } from "../parts/Notice";
import { Progress } from "../parts/Progress";
import { TaskState } from "../parts/StateChip";
import { Table } from "../parts/Table";
import { isOver } from "../parts/TaskCells";
import { lifeOf, Timeline } from "../parts/Timeline";
import { useNow } from "../parts/useNow";
import { Why } from "../parts/Why";
import { bytes, clock, computing, demand, duration, sentence, since } from "../parts/words";
import { endOf, nodeOf, wholeName } from "../parts/taskWords";
import { CurvesAndLog, useSeries } from "../training/CurvesAndLog";
import { Incidents, incidentsOf } from "../training/Incidents";
import { Interruptions } from "../training/Interruptions";
import { Vitals } from "../training/Vitals";

export function TaskPage({ id }: { id: string }) {
  const live = useLive<TaskDetail>(taskUrl(id), 1000, undefined, watchTasks);
  const task = live.data;
  const waits = task?.state === "Pending";
  const why = useLive<Explanation>(waits ? `${taskUrl(id)}/explain` : null, 2000);
  const jobUrl = task?.attempt ? `${api}/jobs/${task.job}` : null;
  const goodput = useLive<Goodput>(jobUrl && `${jobUrl}/goodput?task=${task?.index}`, 3000);
  const job = useLive<JobDetail>(jobUrl, 3000, undefined, watchTasks).data;
  const metrics = useSeries(task);
  const time = useNow();
  const regions = useFleet()?.regions;
  // An unknown task's clock stands still: it may be over.
  const silentSince =
    task?.lastHeardAt ??
    (task?.state === "Unreachable" ? regions?.find((region) => region.region === task.region)?.asOf : undefined);
  const now = silentSince === undefined ? time : new Date(silentSince).getTime();
  if (!task) {
    return (
      <>
        <Title>Task</Title>
        <Notice live={live} what={`task ${id}`} />
      </>
    );
  }
  return (
    <>
      <Title extra={<Actions task={task} now={now} done={live.again} />}>
        {wholeName(task)} <small>{task.nameInJob ? `index ${task.index}` : task.index}</small>
      </Title>
      {silentSince !== undefined && (
        <div className="notice wait">
          {task.lastHeardAt ? `${task.owner}, which owns it,` : task.region} does not answer: <LastHeard at={silentSince} />.{" "}
          {isOver(task.state) ? "This is the task's last reported state." : "The task may still be running."}
        </div>
      )}
      {waits && (why.data ? <Why explained={why.data} job={task.job} /> : <Notice live={why} what="the reason for waiting" />)}
      {!waits && task.message && (
        <div className={task.state === "Succeeded" || !isOver(task.state) ? "notice" : "notice bad"}>
          <Prose text={sentence(task.message)} />
        </div>
      )}
      {task.attempt > 0 && (
        <>
          <Interruptions progress={task.progress} task={task} now={now} />
          <Vitals goodput={goodput} transfer={task.progress?.checkpointTransfer} now={now}>
            {task.progress && <Progress of={task.progress} now={now} />}
            {task.progress?.step === undefined && <p className="muted">The program has reported no step.</p>}
          </Vitals>
          <CurvesAndLog task={task} metrics={metrics} />
          <Incidents of={incidentsOf(job?.incidents ?? [], task.index)} task={task} />
        </>
      )}
      <History task={task} metrics={metrics} now={now} />
    </>
  );
}

function Actions({ task, now, done }: { task: TaskDetail; now: number; done: () => void }) {
  return (
    <>
      <TaskState task={task} />
      <span className="muted">
        {since(task.submittedAt, task.endedAt ?? now)} {task.endedAt ? "from submit to end" : "since it was submitted"}
      </span>
      <span className="gap" />
      <GrainLink kind="task" id={task.id} />
      <Link href={`/submit?from=${task.job}`}>Edit and resubmit</Link>
      {task.state === "Running" && <Move task={task} done={done} />}
      {!isOver(task.state) && (
        <Confirm
          word="Cancel task"
          isGrave
          question={`${wholeName(task)} will be cancelled. It gets its grace period to save a checkpoint.`}
          line={`lepton cancel ${task.id}`}
          method="DELETE"
          url={taskUrl(task.id)}
          done={done}
        />
      )}
    </>
  );
}

function Move({ task, done }: { task: TaskDetail; done: () => void }) {
  const regions =
    useFleet()?.regions.filter((region) => region.region !== task.region && region.state === "Ready") ?? [];
  const [to, setTo] = useState("");
  if (regions.length === 0) return null;
  return (
    <span className="answers">
      <select aria-label="Another region" value={to} onChange={(event) => setTo(event.target.value)}>
        <option value="">Move to …</option>
        {regions.map((region) => (
          <option key={region.region}>{region.region}</option>
        ))}
      </select>
      {to && (
        <Confirm
          word={`Move to ${to}`}
          question={`${to} reserves capacity first. Then the task saves a checkpoint, stops, and resumes there.`}
          line={`lepton move ${task.id} ${to}`}
          method="POST"
          url={`${taskUrl(task.id)}:move${query({ to })}`}
          done={done}
        />
      )}
    </span>
  );
}

/** Shows waits, attempts, devices and the events of their nodes on one time axis. */
function History({ task, metrics, now }: { task: TaskDetail; metrics: TaskSeries | undefined; now: number }) {
  const host = useSeries(task, "&name=host.cpu&name=host.memory");
  const events = useLive<Page<FleetEvent>>(
    task.node ? `${api}/events${query({ filter: `node:${task.node}`, limit: 50 })}` : null,
    5000,
  );
  const devices = metrics?.series.filter(isOfDevice) ?? [];
  return (
    <div className="two wide-left">
      <Panel title="Timeline">
        <Timeline task={task} now={now} />
        <Missing of={metrics?.missing} />
        <HostCurves series={host?.series ?? []} demand={task.demand} span={lifeOf(task, now)} />
        <DeviceCurves series={devices} span={lifeOf(task, now)} events={events.data?.items ?? []} />
        {task.attempts.length > 0 && <Attempts task={task} now={now} />}
      </Panel>
      <About task={task} />
    </div>
  );
}

function Attempts({ task, now }: { task: TaskDetail; now: number }) {
  const columns = [
    { title: "Attempt", isNumber: true },
    { title: "Node" },
    { title: "Started" },
    { title: "Duration" },
    { title: "Result" },
  ];
  return (
    <Table name="Attempts" columns={columns}>
      {task.attempts.toReversed().map((run) => {
        const ran = run.startedAt
          ? new Date(run.endedAt ?? now).getTime() - new Date(run.startedAt).getTime()
          : undefined;
        const expected = run.expectedRunSeconds === undefined ? undefined : run.expectedRunSeconds * 1000;
        return (
          <tr key={run.number}>
            <td className="number">{run.number}</td>
            <td>{run.node ?? run.region}</td>
            <td>{clock(run.startedAt ?? run.leasedAt)}</td>
            <td>
              {ran !== undefined &&
                (expected === undefined ? (
                  duration(ran)
                ) : (
                  <Meter part={ran} of={expected} text={`${duration(ran)} (est. ${duration(expected)})`} />
                ))}
              {run.pausedSeconds !== undefined && <div>paused for {duration(run.pausedSeconds * 1000)}</div>}
            </td>
            <td className="long">
              {run.end
                ? run.end === "ExitNonZero" && run.message
                  ? "Failed"
                  : endOf(run.end)
                : task.state === "Unreachable"
                  ? "unknown"
                  : run.startedAt
                    ? "running"
                    : "not started yet"}
              {run.message && run.end !== "SetUp"
                ? <Prose text={`: ${run.message}`} />
                : run.signal
                  ? `, signal ${run.signal}`
                  : run.exitCode
                    ? `, exit code ${run.exitCode}`
                    : ""}
            </td>
          </tr>
        );
      })}
    </Table>
  );
}

function About({ task }: { task: TaskDetail }) {
  const used = task.attempts.at(-1)?.usage;
  const node = nodeOf(task);
  return (
    <Panel title="Details" extra={<Command line={`lepton status ${task.id}`} />}>
      <Facts
        of={{
          Id: <code>{task.id}</code>,
          Job: <Link href={`/jobs/${task.job}`}>{task.job}</Link>,
          Parameters: task.parameters && <Labels of={task.parameters} />,
          Request: demand(task.demand),
          Devices: task.devices && computing(task.devices),
          Node: node && <Link href={`/topology?node=${encodeURIComponent(node)}`}>{node}</Link>,
          "Device utilisation": used?.busySeconds !== undefined && used.deviceSeconds > 0 && (
            <Meter part={used.busySeconds} of={used.deviceSeconds} />
          ),
          Queue: <Link href="/queues">{task.queue}</Link>,
          Priority: task.priority,
          User: userFact(task.user),
          Submitted: clock(task.submittedAt),
          "Reused from": task.takenFrom && <Link href={`/tasks/${task.takenFrom}`}>{task.takenFrom}</Link>,
          Labels: <Labels of={task.labels} />,
        }}
      />
      <Files task={task} title="Outputs" files={task.artifacts} />
      <Files task={task} title="Working files" files={task.workingFiles ?? []} />
      {task.workingFilesNote && <p>Working files cannot be downloaded: {task.workingFilesNote}</p>}
      {task.workingFilesLeftOut && <p>Left out, {task.workingFilesLeftOut}</p>}
    </Panel>
  );
}

function Files({ task, title, files }: { task: TaskDetail; title: string; files: TaskDetail["artifacts"] }) {
  if (files.length === 0) return null;
  const unread = files.find((file) => file.lists !== undefined);
  return (
    <>
      <h3>{title}</h3>
      {unread && (
        <div className="notice">
          This list is incomplete: {unread.region} has the list of all {unread.lists} files, and does not answer.
        </div>
      )}
      <ul className="outputs">
        {files.map((file) => (
          <li key={file.name}>
            <a href={`${taskUrl(task.id)}/outputs/${file.name.split("/").map(encodeURIComponent).join("/")}`} download>
              {file.name}
            </a>{" "}
            <small>{bytes(file.sizeBytes)}</small>
            {file.node && <small>{`, ${file.lost ? "lost with" : "on"} ${file.node}`}</small>}
          </li>
        ))}
      </ul>
    </>
  );
}
