import { go, Link } from "../frame/address";
import { api, ask } from "../live/ask";
import { useLive } from "../live/useLive";
import { watchTasks } from "../live/watch";
import type { Job, Page } from "../live/wire";
import { Panel, Title } from "../parts/Card";
import { Empty, Notice } from "../parts/Notice";
import { JobState } from "../parts/StateChip";
import { Table } from "../parts/Table";
import { useTicks } from "../parts/useTicks";
import { clock, count, many } from "../parts/words";

const useNewest = () => useLive<Page<Job>>(`${api}/jobs?sort=-submitted&limit=100`, 10_000, undefined, watchTasks);

const askEach = (ids: string, signal?: AbortSignal) =>
  Promise.all(ids.split("\n").map((id) => ask<Job>(`${api}/jobs/${encodeURIComponent(id)}`, signal)));

/** The address may name a job in short, so its id comes from the server. */
export const useJobs = (ids: string[]) => useLive<Job[]>(ids.join("\n"), 0, askEach);

/** Jobs of the same name are told apart by the end of their id. */
export function namesOf(jobs: Job[]): Map<string, string> {
  const isShared = (job: Job) => jobs.some((other) => other.id !== job.id && other.name === job.name);
  return new Map(jobs.map((job) => [job.id, isShared(job) ? `${job.name}…${job.id.slice(-4)}` : job.name]));
}

/** Opens the comparison of these jobs with the present settings. */
function compare([first, ...others]: string[]): void {
  const search = new URLSearchParams(location.search);
  for (const name of ["with", "tasks", "range"]) search.delete(name);
  if (others.length > 0) search.set("with", others.join(","));
  go(`/compare/${first}${search.size > 0 ? `?${search}` : ""}`);
}

export function ChosenJobs({ names }: { names: Map<string, string> }) {
  const ids = [...names.keys()];
  const others = useNewest().data?.items.filter((job) => !names.has(job.id)) ?? [];
  return (
    <div className="filters" role="group" aria-label="Jobs">
      {[...names].map(([id, name]) => (
        <span key={id} className="tag">
          <Link href={`/jobs/${id}`}>{name}</Link>
          {ids.length > 1 && (
            <button
              type="button"
              className="quiet"
              aria-label={`Remove ${name}`}
              onClick={() => compare(ids.filter((other) => other !== id))}
            >
              ×
            </button>
          )}
        </span>
      ))}
      <select className="add" aria-label="Add a job" value="" onChange={(e) => compare([...ids, e.target.value])}>
        <option value="">Add a job …</option>
        {others.map((job) => (
          <option key={job.id} value={job.id}>
            {job.name}, {many(job.tasks, "task")}, {clock(job.submittedAt)}
          </option>
        ))}
      </select>
    </div>
  );
}

const columns = [{ title: "Job" }, { title: "State" }, { title: "Tasks", isNumber: true }, { title: "Submitted" }];

export function ChooseJobs() {
  const jobs = useNewest();
  const ticks = useTicks();
  const button = (
    <button type="button" disabled={ticks.all.length === 0} onClick={() => compare(ticks.all)}>
      Compare selected
    </button>
  );
  return (
    <>
      <Title>Compare tasks</Title>
      <Panel title="Choose jobs" extra={button}>
        {!jobs.data ? (
          <Notice live={jobs} what="jobs" />
        ) : jobs.data.items.length === 0 ? (
          <Empty>
            There is no job yet. <Link href="/submit">Submit a sweep</Link>
          </Empty>
        ) : (
          <Table name="Newest jobs" columns={columns}>
            {jobs.data.items.map((job) => (
              <tr key={job.id}>
                <td>
                  <input
                    type="checkbox"
                    aria-label={`Select ${job.name} ${job.id}`}
                    checked={ticks.has(job.id)}
                    onChange={() => ticks.turn(job.id)}
                  />{" "}
                  <Link href={`/compare/${job.id}`}>{job.name}</Link>
                </td>
                <td>
                  <JobState job={job} />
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
