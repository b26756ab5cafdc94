import { api } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Holding, JobDetail, Page, Region } from "../live/wire";
import { Panel } from "./Card";
import { StateChip } from "./StateChip";
import { Table } from "./Table";
import { count, duration, many } from "./words";

const useHoldings = () => useLive<Page<Holding>>(`${api}/holdings`, 2000).data?.items ?? [];

/** Who holds the jobs of each region, and what lies in one region only. A fleet without buddies has no such panel. */
export function Holdings({ regions }: { regions: Region[] }) {
  const holdings = useHoldings();
  if (holdings.length === 0) return null;
  const homes = [...new Set([...regions.map((r) => r.region), ...holdings.map((h) => h.home)])];
  const columns = [
    { title: "Jobs of" },
    { title: "Buddy jobs" },
    { title: "Held by" },
    { title: "Copy in" },
    { title: "Copy is behind by" },
    { title: "Live plain jobs", isNumber: true },
  ];
  return (
    <Panel title="Durability" extra={<small>Plain jobs are in one region only.</small>}>
      <Table name="Durability" columns={columns}>
        {homes.map((home) => {
          const held = holdings.find((holding) => holding.home === home);
          const plain = regions.find((region) => region.region === home)?.plainJobs;
          return (
            <tr key={home}>
              <td>{home}</td>
              <td className="long narrow">
                {held ? <StateChip state={held.state} /> : <span className="muted">none</span>}
                {held?.message && <small title={held.message}> {held.message}</small>}
              </td>
              <td>{held && holder(held)}</td>
              <td>{held?.buddy ?? (held?.candidate && `${held.candidate}, being filled`)}</td>
              <td>{held && behind(held)}</td>
              <td className="number">{plain === undefined ? "?" : count(plain)}</td>
            </tr>
          );
        })}
      </Table>
    </Panel>
  );
}

/** Where one job is kept. */
export function Durability({ job }: { job: JobDetail }) {
  const home = job.id.split(".")[0];
  const held = useHoldings().find((holding) => holding.home === home);
  if (job.durability !== "buddy") return <>region: in {home} only</>;
  if (!held) return <>buddy</>;
  return (
    <>
      buddy: held by {holder(held)}
      {held.buddy && `, with a copy in ${held.buddy}`} {held.state !== "Copied" && <StateChip state={held.state} />}
    </>
  );
}

const holder = (held: Holding) =>
  held.holder === held.home ? held.holder : `${held.holder} (${held.isEvacuated ? "evacuated" : "stand-in"})`;

function behind({ buddy, candidate, rowsBehind, filesBehind, lagSeconds }: Holding): string {
  if (rowsBehind === undefined || !(buddy ?? candidate)) return "";
  const parts = [
    rowsBehind > 0 && many(rowsBehind, "row"),
    filesBehind && many(filesBehind, "file"),
    lagSeconds && lagSeconds >= 1 && duration(lagSeconds * 1000),
  ];
  return parts.filter(Boolean).join(", ") || "nothing";
}
