import type { ReactNode } from "react";
import { Link } from "../frame/address";
import { api, query } from "../live/ask";
import { useLive } from "../live/useLive";
import { watchTasks } from "../live/watch";
import type { FleetEvent, Job, Page, Task } from "../live/wire";
import { useJobCosts } from "../live/useJobCosts";
import { regionsOf, ServiceName, useReplicas } from "../services/Replicas";
import { About } from "./About";
import { Panel } from "./Card";
import { PlaceCells, placeColumns } from "./JobCells";
import { Empty, Missing, Notice } from "./Notice";
import { Prose } from "./Prose";
import { JobState, StateChip } from "./StateChip";
import { Table } from "./Table";
import { useNow } from "./useNow";
import { count, demand, many, plain, since, taskName } from "./words";
import { wholeName } from "./taskWords";

/** A short list with what stands where it has none. */
function Short<T>({
  title,
  all,
  live,
  what,
  none,
  children,
}: {
  title: string;
  all: ReactNode;
  live: { data: Page<T> | undefined; error: Parameters<typeof Notice>[0]["live"]["error"] };
  what: string;
  /** Null shows the list even if it is empty. */
  none: ReactNode;
  children: (items: T[], total: number) => ReactNode;
}) {
  return (
    <Panel title={title} extra={all}>
      <Missing of={live.data?.missing} isShort />
      {!live.data ? (
        <Notice live={live} what={what} />
      ) : live.data.total === 0 && none ? (
        <Empty>{none}</Empty>
      ) : (
        children(live.data.items, live.data.total)
      )}
    </Panel>
  );
}

const looked = 100;

/** Tasks that only wait for a time of their own are left out. */
export function Waiting() {
  const now = useNow();
  const tasks = useLive<Page<Task>>(
    `${api}/tasks?state=pending&filter=-reason:NotBefore&sort=submitted&limit=${looked}`,
    3000,
    undefined,
    watchTasks,
  );
  return (
    <Short
      title="Why tasks wait"
      all={<Link href="/tasks?state=pending&filter=-reason:NotBefore&sort=-wait">All waiting tasks</Link>}
      live={tasks}
      what="waiting tasks"
      none="No task is waiting for capacity."
    >
      {(items, total) => (
        <>
          <Table
            name="Reasons"
            columns={[
              { title: "Reason" },
              { title: "Tasks", isNumber: true },
              { title: "Longest wait", isNumber: true },
              { title: "Example" },
            ]}
          >
            {[...Map.groupBy(items, (task) => task.reason ?? "NotYetEvaluated")]
              .sort(([, a], [, b]) => b.length - a.length)
              .slice(0, 6)
              .map(([reason, of]) => (
                <tr key={reason}>
                  <td>{plain(reason)}</td>
                  <td className="number">{count(of.length)}</td>
                  <td className="number">{since(of[0]!.submittedAt, now)}</td>
                  <td className="long">
                    <Link href={`/tasks/${of[0]!.id}`}>{taskName(of[0]!.name)}</Link>{" "}
                    <Prose text={of[0]!.evidence} />
                  </td>
                </tr>
              ))}
          </Table>
          {total > looked && (
            <p className="muted">
              Showing the reasons of the {looked} oldest of {many(total, "waiting task")}.
            </p>
          )}
        </>
      )}
    </Short>
  );
}

/** The failure of a job is no further incident beside that of its task. */
function incidentsOf(events: FleetEvent[]): FleetEvent[] {
  const explained = new Set(events.filter((event) => event.task).map((event) => event.job));
  return events.filter((event) => event.kind !== "JobFailed" || !explained.has(event.job)).slice(0, 7);
}

export function Incidents() {
  const now = useNow();
  const filter = encodeURIComponent("level:warning,error");
  const events = useLive<Page<FleetEvent>>(`${api}/events?filter=${filter}&limit=30`, 3000, undefined);
  return (
    <Short
      title="Latest incidents"
      all={<Link href={`/events?filter=${filter}`}>All incidents</Link>}
      live={events}
      what="incidents"
      none="No incidents."
    >
      {(items) => (
        <Table
          name="Latest incidents"
          columns={[{ title: "Age", isNumber: true }, { title: "Level" }, { title: "Message" }, { title: "Object" }]}
        >
          {incidentsOf(items).map((event) => (
            <tr key={event.id}>
              <td className="number">{since(event.at, now)}</td>
              <td>
                <StateChip state={event.level} />
              </td>
              <td className="long">
                <Prose text={event.text} />
              </td>
              <td>
                <About event={event} />
              </td>
            </tr>
          ))}
        </Table>
      )}
    </Short>
  );
}

export function Running() {
  const now = useNow();
  const { services, without } = useReplicas();
  const tasks = useLive<Page<Task>>(
    `${api}/tasks${query({ state: "leased,starting,running,stopping", filter: without, limit: 8 })}`,
    3000,
    undefined,
    watchTasks,
  );
  return (
    <Short
      title="Running now"
      all={<Link href="/tasks?state=leased,starting,running,stopping">All running tasks</Link>}
      live={tasks}
      what="running tasks"
      none={services.length > 0 ? null : "No task is running."}
    >
      {(items) => (
        <Table
          name="Running tasks"
          columns={[{ title: "Task" }, { title: "Node" }, { title: "Request" }, { title: "Duration", isNumber: true }]}
        >
          {services.map((service) => (
            <tr key={`${service.team}/${service.name}`}>
              <td>
                <ServiceName service={service} />
              </td>
              <td className="narrow">{regionsOf(service)}</td>
              <td colSpan={2}>{many(service.ready, "replica")} ready</td>
            </tr>
          ))}
          {items.map((task) => (
            <tr key={task.id}>
              <td>
                <Link href={`/tasks/${task.id}`}>{wholeName(task)}</Link>{" "}
                {!task.nameInJob && <small>{task.id.slice(task.id.lastIndexOf("/") + 1)}</small>}
              </td>
              <td>{task.node ?? task.region}</td>
              <td>{demand(task.demand)}</td>
              <td className="number">{task.startedAt && since(task.startedAt, now)}</td>
            </tr>
          ))}
        </Table>
      )}
    </Short>
  );
}

export function LatestJobs() {
  const filter = useReplicas().without;
  const jobs = useLive<Page<Job>>(`${api}/jobs${query({ filter, limit: 8 })}`, 3000, undefined, watchTasks);
  const costs = useJobCosts(jobs.data?.items ?? []);
  return (
    <Short
      title="Latest jobs"
      all={<Link href="/jobs">All jobs</Link>}
      live={jobs}
      what="jobs"
      none={<Link href="/submit">Submit the first job</Link>}
    >
      {(items) => (
        <Table
          name="Latest jobs"
          columns={[
            { title: "Job" },
            { title: "State" },
            ...placeColumns,
          ]}
        >
          {items.map((job) => (
            <tr key={job.id}>
              <td>
                <Link href={`/jobs/${job.id}`}>{job.name}</Link>
              </td>
              <td>
                <JobState job={job} />
              </td>
              <PlaceCells job={job} costs={costs.get(job.id)} />
            </tr>
          ))}
        </Table>
      )}
    </Short>
  );
}
