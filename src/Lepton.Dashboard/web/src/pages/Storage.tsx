import type { ReactNode } from "react";
import { Link, useFilters } from "../frame/address";
import { api } from "../live/ask";
import { useLive } from "../live/useLive";
import type { StorageReport, StorageUse } from "../live/wire";
import { Panel, Title } from "../parts/Card";
import { Command } from "../parts/Command";
import { Meter } from "../parts/Meter";
import { Empty, Missing, Notice } from "../parts/Notice";
import { Table } from "../parts/Table";
import { bytes } from "../parts/words";

const sizes = [
  ["Total", "bytes"],
  ["Outputs", "outputBytes"],
  ["Checkpoints", "checkpointBytes"],
  ["Working files", "workingFileBytes"],
  ["Logs", "logBytes"],
] as const;

export function Storage() {
  const [filters] = useFilters();
  const region = /^[\w-]+$/.exec(filters.get("region") ?? "")?.[0];
  const live = useLive<StorageReport>(`${api}/storage${region ? `?region=${region}` : ""}`, 10000);
  return (
    <>
      <Title extra={<Command line={`lepton storage${region ? ` --region ${region}` : ""}`} />}>Storage</Title>
      <Missing of={live.data?.missing} />
      {live.data ? <Report of={live.data} isOfOne={!!region} /> : <Notice live={live} what="the storage" />}
    </>
  );
}

function Report({ of, isOfOne }: { of: StorageReport; isOfOne: boolean }) {
  const columns = [{ title: "Region" }, { title: "Disk" }, { title: "Holds new work of" }];
  return (
    <>
      <Panel title="Regions" extra={isOfOne && <Link href="/storage">All regions</Link>}>
        <Table name="Disks" columns={columns}>
          {of.regions.map((disk) => (
            <tr key={disk.region}>
              <td>
                <Link href={`/storage?region=${disk.region}`}>{disk.region}</Link>
              </td>
              <td>
                <Meter
                  part={disk.totalBytes - disk.freeBytes}
                  of={disk.totalBytes}
                  text={`${bytes(disk.freeBytes)} free of ${bytes(disk.totalBytes)}`}
                />
              </td>
              <td>{disk.holdsAll ? "all teams" : disk.heldTeams.join(", ")}</td>
            </tr>
          ))}
        </Table>
      </Panel>
      <Uses title="Teams" of={of.teams} names={["Team"]} cells={(use) => [use.team]} />
      <Uses title="Users" of={of.users} names={["User", "Team"]} cells={(use) => [use.user, use.team]} />
      <Uses
        title="Largest jobs"
        of={of.jobs}
        names={["Job", "User", "Team"]}
        cells={(use) => [<Link key="job" href={`/jobs/${use.job}`}>{use.name}</Link>, use.user, use.team]}
      />
    </>
  );
}

interface UsesProps {
  title: string;
  of: StorageUse[];
  names: string[];
  cells: (use: StorageUse) => ReactNode[];
}

function Uses({ title, of, names, cells }: UsesProps) {
  const columns = [...names.map((name) => ({ title: name })), ...sizes.map(([title]) => ({ title, isNumber: true }))];
  return (
    <Panel title={title}>
      {of.length === 0 ? (
        <Empty>No job stores anything.</Empty>
      ) : (
        <Table name={title} columns={columns}>
          {of.map((use) => (
            <tr key={`${use.team} ${use.user} ${use.job}`}>
              {cells(use).map((cell, at) => (
                <td key={names[at]}>{cell}</td>
              ))}
              {sizes.map(([, size]) => (
                <td key={size} className="number">
                  {bytes(use[size])}
                </td>
              ))}
            </tr>
          ))}
        </Table>
      )}
    </Panel>
  );
}
