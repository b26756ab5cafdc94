import { Link } from "../frame/address";
import type { Explanation } from "../live/wire";
import { Panel } from "./Card";
import { Command } from "./Command";
import { Prose } from "./Prose";
import { Table } from "./Table";
import { clock, count, duration, plain, sentence } from "./words";

/** Why a task waits, and what would start it. */
export function Why({ explained, job }: { explained: Explanation; job: string }) {
  const { start } = explained;
  return (
    <>
      <div className="notice wait" role="status">
        <p>
          <strong>Why it waits: {plain(explained.reason ?? "unknown").toLowerCase()}.</strong>{" "}
          <Prose text={sentence(explained.evidence)} />
          {explained.queuePosition !== undefined && ` Queue position: ${count(explained.queuePosition)}.`}
          {start && ` Estimated start: ${clock(start.expected)}`}
          {start &&
            (start.earliest === start.latest ? "." : `, between ${clock(start.earliest)} and ${clock(start.latest)}.`)}
        </p>
        {explained.next.length > 0 && (
          <>
            <strong>What would help:</strong>
            <ul>
              {explained.next.map((step) => (
                <li key={step}>
                  <Prose text={step} />
                </li>
              ))}
            </ul>
            <Link href={`/submit?from=${job}`}>Edit and resubmit the job</Link>
          </>
        )}
      </div>
      {explained.regions.length > 0 && (
        <Panel title="Reasons by region" extra={<Command line={`lepton explain ${explained.task}`} />}>
          <Table
            name="Regions"
            columns={[
              { title: "Region" },
              { title: "Nodes", isNumber: true },
              { title: "Fit now", isNumber: true },
              { title: "Reason" },
              { title: "Nodes filtered out" },
              { title: "Updated" },
            ]}
          >
            {explained.regions.map((region) => (
              <tr key={region.region}>
                <td>
                  <Link href={`/topology?region=${region.region}`}>{region.region}</Link>
                </td>
                <td className="number">{region.nodes}</td>
                <td className="number">{region.fitting}</td>
                <td className="long">
                  {plain(region.reason)}: <Prose text={region.evidence} />
                </td>
                <td className="long">
                  {region.turnedDown.map((t) => `${t.nodes} ${t.detail || plain(t.filter).toLowerCase()}`).join("; ")}
                </td>
                <td>{duration(region.pictureAgeSeconds * 1000)} ago</td>
              </tr>
            ))}
          </Table>
        </Panel>
      )}
    </>
  );
}
