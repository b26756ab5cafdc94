import type { Candidate, Fault, GroupOutlook, Outlook } from "../live/wire";
import { Prose } from "../parts/Prose";
import { Start } from "../parts/Start";
import { StateChip } from "../parts/StateChip";
import { Table } from "../parts/Table";
import { clock, count, demand, duration, many, sentence, usd } from "../parts/words";
import type { Place } from "./Editor";

const verdicts: Record<string, string> = {
  Starts: "The job would start now.",
  Waits: "The job would wait.",
  Never: "The job cannot start in any region.",
};

/** What the dry run says: where and when each part would start, and at what price. */
export function OutlookView({ of }: { of: Outlook }) {
  return (
    <>
      <div className={`notice ${of.refusedFor ? "bad" : of.outcome === "Starts" ? "good" : "wait"}`} role="status">
        <strong>
          {of.refusedFor && of.outcome !== "Never" ? "The job would be refused." : verdicts[of.outcome]}
        </strong>{" "}
        {of.refusedFor
          ? <Prose text={sentence(of.refusedFor)} />
          : `${many(of.tasks, "task")} in the queue ${of.queue}, owned by ${of.owner}.`}
        {of.quote && (
          <p>
            Expected cost {usd(of.quote.expectedUsd)}, likely at most {usd(of.quote.likelyUsd)}. It costs at most{" "}
            {usd(of.quote.ceilingUsd)} and ends by {clock(of.quote.latestEnd)} if {of.quote.conditions}.
          </p>
        )}
        {of.notes && (
          <ul>
            {of.notes.map((note) => (
              <li key={note}>
                <Prose text={note} />
              </li>
            ))}
          </ul>
        )}
      </div>
      {of.groups.map((group, index) => (
        <Group key={`${index} ${group.name}`} group={group} isAlone={of.groups.length === 1} />
      ))}
    </>
  );
}

function Group({ group, isAlone }: { group: GroupOutlook; isAlone: boolean }) {
  return (
    <section aria-label={group.name}>
      <h3>
        {!isAlone && `${group.name}: `}
        {many(group.tasks, "task")}, each {demand(group.demand)}
        {group.dependsOn.length > 0 && `, after ${group.dependsOn.join(", ")}`}
      </h3>
      {group.outcome !== "Starts" && <p><Prose text={sentence(group.evidence)} /></p>}
      {group.outcome !== "Starts" && group.next.length > 0 && (
        <ul className="bullets">
          {group.next.map((step) => (
            <li key={step}>
              <Prose text={step} />
            </li>
          ))}
        </ul>
      )}
      <Table
        name={`Regions for ${group.name}`}
        columns={[
          { title: "Region" },
          { title: "Outcome" },
          { title: "Nodes fit", isNumber: true },
          { title: "Start" },
          { title: "Price", isNumber: true },
        ]}
      >
        {group.regions.map((region) => (
          <tr key={region.opinion.region}>
            <td>{region.opinion.region}</td>
            <td>
              <StateChip state={region.outcome} />
            </td>
            <td className="number">
              {count(region.opinion.fitting)} / {count(region.opinion.nodes)}
            </td>
            <td className="long narrow">
              {region.outcome === "Starts"
                ? "now"
                : region.start
                  ? <Start of={region.start} now={Date.now()} />
                  : <Prose text={sentence(region.opinion.evidence)} />}
            </td>
            <td className="number">
              <span className="wraps">{price(region)}</span>
            </td>
          </tr>
        ))}
      </Table>
    </section>
  );
}

function price(of: Candidate): string {
  if (of.usdPerHour === undefined) return "no price";
  const whole =
    of.estimatedUsd !== undefined && of.expectedRunSeconds !== undefined
      ? `, ${usd(of.estimatedUsd)} for ${duration(of.expectedRunSeconds * 1000)}`
      : "";
  return `${usd(of.usdPerHour)}/h${whole}`;
}

/** Every error with its place; choosing one goes there. */
export function Faults({ of, goTo }: { of: Fault[]; goTo: (place: Place) => void }) {
  return (
    <div className="notice bad" role="status">
      <strong>{many(of.length, "error")}</strong>
      <ul>
        {of.map((fault, index) => (
          <li key={index}>
            {fault.line !== undefined && (
              <button
                type="button"
                className="quiet"
                onClick={() => goTo({ line: fault.line!, column: fault.column ?? 1 })}
              >
                Line {fault.line}
              </button>
            )}{" "}
            <Prose text={fault.message} /> <Prose text={fault.hint} />
          </li>
        ))}
      </ul>
    </div>
  );
}
