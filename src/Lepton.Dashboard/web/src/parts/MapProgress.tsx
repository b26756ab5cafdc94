import type { JobDetail, MapProgress as Counts } from "../live/wire";
import { Stack } from "./Meter";
import { count, many } from "./words";

export const hasSucceeded = (map: Counts) => map.succeeded === map.total;

export const hasRunningMap = (job: JobDetail | undefined) =>
  job !== undefined && !job.endedAt && job.groups.some((group) => group.map && group.ready);

/** The items of each map of a job, with its first error. */
export function MapProgress({ job }: { job: JobDetail }) {
  return job.groups.map(({ name, map, ready }) => {
    if (!map) return null;
    if (map.total === undefined) return <p key={name}>{name}: the items are not counted</p>;
    const rest = map.total - map.succeeded - map.failed - map.running;
    const open = job.endedAt ? "not run" : ready ? "waiting" : "waiting for other tasks";
    return (
      <div key={name}>
        <Stack
          name={`${name}, ${many(map.total, "item")}`}
          unit={count}
          pieces={[
            { name: "succeeded", amount: map.succeeded, look: "done" },
            { name: "failed", amount: map.failed, look: "broken" },
            { name: "running", amount: map.running, look: "held" },
            { name: open, amount: rest, look: "free" },
          ].filter((piece) => piece.amount > 0)}
        />
        {map.skippedRows !== undefined && <p>{many(map.skippedRows, "empty row")} skipped</p>}
        {map.firstError && <p className="first-error">First error: {map.firstError}</p>}
      </div>
    );
  });
}
