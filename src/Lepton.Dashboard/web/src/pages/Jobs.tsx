import { Link } from "../frame/address";
import { api } from "../live/ask";
import type { Job } from "../live/wire";
import { Title } from "../parts/Card";
import { ListPanel } from "../parts/ListPanel";
import { rate, Steps, timeLeft } from "../parts/Progress";
import { JobState } from "../parts/StateChip";
import { useNow } from "../parts/useNow";
import { clock, count, shortId, since } from "../parts/words";

const states = [
  ["", "All"],
  ["active,cancelling", "Active"],
  ["succeeded", "Succeeded"],
  ["failed", "Failed"],
  ["cancelled", "Cancelled"],
] as const;

const columns = [
  { title: "Job", sort: "name" },
  { title: "State", sort: "state" },
  { title: "Tasks", isNumber: true, sort: "tasks" },
  { title: "Priority", isNumber: true, sort: "priority" },
  { title: "Submitted", isNumber: true, sort: "submitted" },
  { title: "Duration", isNumber: true },
  { title: "Progress" },
  { title: "Rate", isNumber: true },
  { title: "Time left", isNumber: true },
];

const isOver = (job: Job) => ["Succeeded", "Failed", "Cancelled"].includes(job.state);

export function Jobs() {
  const now = useNow();
  return (
    <>
      <Title
        extra={
          <>
            <span className="gap" />
            <Link href="/submit" className="button main">
              Submit a job
            </Link>
          </>
        }
      >
        Jobs
      </Title>
      <ListPanel<Job>
        title="Jobs"
        one="job"
        url={`${api}/jobs`}
        own={{ sort: "-submitted" }}
        line="lepton jobs"
        states={states}
        example="name:sweep label:team=nlp"
        firstOrder="-submitted"
        columns={columns}
        id={(job) => job.id}
        isOver={isOver}
        userOf={(job) => job.user}
        cells={(job, tick) => (
          <>
            <td>
              {tick} <Link href={`/jobs/${job.id}`}>{job.name}</Link> <small title={job.id}>{shortId(job.id)}</small>
            </td>
            <td>
              <JobState job={job} />
            </td>
            <td className="number">{count(job.tasks)}</td>
            <td className="number">{job.priority}</td>
            <td className="number">{clock(job.submittedAt)}</td>
            <td className="number">{since(job.submittedAt, job.endedAt ?? job.lastHeardAt ?? now)}</td>
            <td>{job.progress && <Steps of={job.progress} isShort />}</td>
            <td className="number">{job.progress && rate(job.progress)}</td>
            <td className="number">{job.progress && timeLeft(job.progress, now)}</td>
          </>
        )}
        none={
          <>
            No jobs yet. <Link href="/submit">Submit a job</Link> here, or run{" "}
            <code>lepton submit infra/docs/hello.yaml</code>
          </>
        }
      />
    </>
  );
}
