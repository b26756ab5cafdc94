import { Link } from "../frame/address";
import type { Incident, TaskDetail } from "../live/wire";
import { Panel } from "../parts/Card";
import { Prose } from "../parts/Prose";
import { endOf } from "../parts/taskWords";
import { clock, many, sentence } from "../parts/words";

const failures = ["ExitNonZero", "OutOfMemory", "DeviceFault", "NodeLost", "LeaseExpired", "Stalled", "Internal"];
const causeOf = (end: string) => (end === "ExitNonZero" ? "Failed" : endOf(end));

/** The incidents of the gang that a task belongs to. */
export const incidentsOf = (all: Incident[], index: number) =>
  all.filter(({ task, rank, followers }) =>
    [rank, ...followers].includes(index - Number(task.split("/").at(-1)) + rank),
  );

/** Lists the failures of gangs, newest first. A task outside a gang has its failed attempts instead. */
export function Incidents({ of, task }: { of: Incident[]; task: TaskDetail | undefined }) {
  const attempts = of.length > 0 ? [] : (task?.attempts.filter(({ end }) => failures.includes(end ?? "")) ?? []);
  if (of.length + attempts.length === 0) return null;
  return (
    <Panel title="Incidents">
      {of.toReversed().map((incident, at) => (
        <OfGang key={incident.number} of={incident} isOpen={at === 0} />
      ))}
      {attempts.toReversed().map(({ number, end, endedAt, node, region, message }, at) => (
        <details key={number} className="incident" open={at === 0}>
          <summary>
            {clock(endedAt!)} <strong>{causeOf(end!)}</strong>: attempt {number} on {node ?? region}
          </summary>
          {message && <p><Prose text={sentence(message)} /></p>}
        </details>
      ))}
    </Panel>
  );
}

function OfGang({ of, isOpen }: { of: Incident; isOpen: boolean }) {
  const outcome = of.restarted ? `restarted ${of.usedRetry ? "with" : "without using"} a retry` : "did not restart";
  return (
    <details className="incident" open={isOpen}>
      <summary>
        #{of.number} {clock(of.at)} <strong>{causeOf(of.cause)}</strong>: rank {of.rank}
        {of.role && ` (${of.role})`}
        {of.node && ` on ${of.node}`}, followed by {many(of.followers.length, "rank")}. The gang {outcome}.
      </summary>
      <p>
        <Prose text={sentence(of.message)} />{" "}
        <Link href={`/tasks/${of.task}`}>Rank {of.rank}</Link>, attempt {of.attempt}
        {of.node && (
          <>
            , <Link href={`/topology?node=${encodeURIComponent(of.node)}`}>{of.node}</Link>
          </>
        )}
      </p>
      {of.lastLines.length > 0 && (
        <pre className="text" tabIndex={0}>
          {of.lastLines.join("\n")}
        </pre>
      )}
    </details>
  );
}
