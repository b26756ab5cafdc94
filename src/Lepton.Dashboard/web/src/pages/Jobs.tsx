import { useState } from "react";
import { Link, useFilters } from "../frame/address";
import { api } from "../live/ask";
import { useJobCosts } from "../live/useJobCosts";
import type { Job, Service } from "../live/wire";
import { Title } from "../parts/Card";
import { DeleteJobs } from "../parts/DeleteJobs";
import { PlaceCells, placeColumns } from "../parts/JobCells";
import { ListPanel } from "../parts/ListPanel";
import { rate, Steps, timeLeft } from "../parts/Progress";
import { Start } from "../parts/Start";
import { JobState, ServiceChip } from "../parts/StateChip";
import { useNow } from "../parts/useNow";
import { clock, count, shortId, since, usd } from "../parts/words";
import { pageOf } from "../services/names";
import { regionsOf, ServiceName, useReplicas } from "../services/Replicas";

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
  ...placeColumns,
  { title: "Tasks", isNumber: true, sort: "tasks" },
  { title: "Priority", isNumber: true, sort: "priority" },
  { title: "Submitted", isNumber: true, sort: "submitted" },
  { title: "Progress" },
];

const isOver = (job: Job) => ["Succeeded", "Failed", "Cancelled"].includes(job.state);

const rowOf = (service: Service) => ({
  key: pageOf(service),
  user: service.owner,
  cells: (
    <>
      <td className="indented">
        <ServiceName service={service} />
      </td>
      <td>
        <ServiceChip state={service.state} />
      </td>
      <td />
      <td className="narrow">{regionsOf(service)}</td>
      <td className="number">{service.usdPerHour !== undefined && `${usd(service.usdPerHour)}/h`}</td>
      <td className="number">
        {service.ready} / {service.desired}
      </td>
      <td colSpan={3} />
    </>
  ),
});

export function Jobs() {
  const now = useNow();
  const [shown, setShown] = useState<Job[]>([]);
  const costs = useJobCosts(shown);
  const { services, without } = useReplicas();
  const [filters] = useFilters();
  const chosen = (name: string) => filters.get(name) ?? "";
  return (
    <>
      <Title
        extra={
          <>
            <span className="gap" />
            <DeleteJobs
              of={{ state: chosen("state"), filter: chosen("filter"), user: chosen("user") }}
              done={() => location.reload()}
            />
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
        onShown={setShown}
        folded={{ without, rows: services.map(rowOf) }}
        cells={(job, tick) => (
          <>
            <td>
              {tick} <Link href={`/jobs/${job.id}`}>{job.name}</Link> <small title={job.id}>{shortId(job.id)}</small>
            </td>
            <td>
              <JobState job={job} />
            </td>
            <PlaceCells job={job} costs={costs.get(job.id)} />
            <td className="number">{count(job.tasks)}</td>
            <td className="number">{job.priority}</td>
            <td className="number">{clock(job.submittedAt)}</td>
            <td title={job.progress && rate(job.progress)}>
              {job.progress && <Steps of={job.progress} isShort />}{" "}
              {job.progress?.estimatedEnd && <small>{timeLeft(job.progress, now)} left</small>}
              {job.start && <Start of={job.start} now={now} />}
              {job.endedAt && `ended after ${since(job.submittedAt, job.endedAt)}`}
            </td>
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
