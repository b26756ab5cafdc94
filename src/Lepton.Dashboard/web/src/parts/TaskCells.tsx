import type { ReactNode } from "react";
import { Link } from "../frame/address";
import type { Task } from "../live/wire";
import { LastHeard } from "./LastHeard";
import { Prose } from "./Prose";
import { TaskState } from "./StateChip";
import type { Column } from "./Table";
import { useNow } from "./useNow";
import { brief, demand, figure, plain, shortId, since } from "./words";
import { nodeOf, nonFinite, wholeName } from "./taskWords";

export const isOver = (state: string) =>
  ["Succeeded", "Failed", "Cancelled", "Preempted", "TimedOut", "Rejected", "Superseded"].includes(state);

export const taskColumns = (inJob: boolean): Column[] => [
  { title: "Task", sort: inJob ? "submitted" : "name" },
  { title: "State", sort: "state" },
  { title: "Node", sort: "region" },
  { title: inJob ? "Parameters" : "Request" },
  { title: "Wait", isNumber: true, sort: "wait" },
  { title: "Duration", isNumber: true, sort: "run" },
  { title: "Message" },
];

export function TaskCells({ task, tick, inJob }: { task: Task; tick: ReactNode; inJob: boolean }) {
  const now = useNow();
  const says = words(task);
  return (
    <>
      <td>
        {tick}{" "}
        <Link href={`/tasks/${task.id}`}>
          {inJob ? (task.nameInJob ?? `${task.group} ${task.id.split("/").at(-1)}`) : wholeName(task)}
        </Link>{" "}
        {!inJob && <small title={task.id}>{shortId(task.id)}</small>}
      </td>
      <td>
        <TaskState task={task} /> {task.lastHeardAt && !isOver(task.state) && <LastHeard at={task.lastHeardAt} />}
      </td>
      <td>{nodeOf(task) ?? task.region ?? ""}</td>
      {inJob ? (
        <td className="middling" title={parameters(task)}>
          {parameters(task, brief)}
        </td>
      ) : (
        <td>{demand(task.demand)}</td>
      )}
      <td className="number">{since(task.submittedAt, task.startedAt ?? task.endedAt ?? task.lastHeardAt ?? now)}</td>
      <td className="number">{task.startedAt && since(task.startedAt, task.endedAt ?? task.lastHeardAt ?? now)}</td>
      <td className="line" title={says}>
        <Prose text={says} />
      </td>
    </>
  );
}

/** What makes it differ from the other tasks of its job. */
const parameters = (task: Task, text = (value: string) => value) =>
  Object.entries(task.parameters ?? {})
    .map(([name, value]) => `${name}=${text(value)}`)
    .join("  ");

/** The one thing worth knowing: why it waits, why it failed, or how well it did. */
function words(task: Task): string {
  if (task.reason === "DataNotReady" && task.state !== "Pending" && task.evidence) return task.evidence;
  if (task.state === "Pending") return [task.reason && plain(task.reason), task.evidence].filter(Boolean).join(": ");
  if (task.message) return task.message;
  return [...nonFinite(task), ...task.metrics.map((m) => `${m.name} ${figure(m.value)}`)].slice(0, 3).join("   ");
}
