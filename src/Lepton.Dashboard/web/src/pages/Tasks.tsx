import { api } from "../live/ask";
import type { Task } from "../live/wire";
import { Title } from "../parts/Card";
import { ListPanel } from "../parts/ListPanel";
import { isOver, TaskCells, taskColumns } from "../parts/TaskCells";
import { Link } from "../frame/address";

const states = [
  ["", "All"],
  ["pending", "Waiting"],
  ["leased,starting,running,stopping", "Running"],
  ["succeeded", "Succeeded"],
  ["failed,timedOut,rejected", "Failed"],
  ["cancelled", "Cancelled"],
  ["unreachable", "Unreachable"],
] as const;

export function Tasks() {
  return (
    <>
      <Title>Tasks</Title>
      <TaskList />
    </>
  );
}

/** Tasks of the fleet or of one job, filtered, sorted and paged by the server. */
export function TaskList({ job }: { job?: string }) {
  const inJob = job !== undefined;
  return (
    <ListPanel<Task>
      title="Tasks"
      one="task"
      url={`${api}/tasks`}
      own={{ job }}
      line={inJob ? `lepton tasks --job ${job}` : "lepton tasks"}
      states={states}
      example={inJob ? "region:us-east param:rate=0.1" : "queue:train label:team=nlp"}
      firstOrder="-submitted"
      columns={taskColumns(inJob)}
      id={(task) => task.id}
      isOver={(task) => isOver(task.state)}
      userOf={inJob ? undefined : (task) => task.user}
      cells={(task, tick) => <TaskCells task={task} tick={tick} inJob={inJob} />}
      none={
        <>
          No tasks yet. <Link href="/submit">Submit a job</Link>
        </>
      }
    />
  );
}
