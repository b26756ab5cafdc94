import { Link } from "../frame/address";
import { api } from "../live/ask";
import { useLive } from "../live/useLive";
import { useFleet } from "../live/watch";
import type { CostReport, Fleet, Rebalancing, Region } from "../live/wire";
import { Card, Panel, Title } from "../parts/Card";
import { Gpus } from "../parts/Gpus";
import { Holdings } from "../parts/Holdings";
import { LastHeard } from "../parts/LastHeard";
import { Meter } from "../parts/Meter";
import { Notice } from "../parts/Notice";
import { PastDay } from "../parts/PastDay";
import { Incidents, LatestJobs, Running, Waiting } from "../parts/ShortLists";
import { RegionChip } from "../parts/StateChip";
import { Table } from "../parts/Table";
import { useNow } from "../parts/useNow";
import { cores, count, duration, usd } from "../parts/words";
import { Proposal } from "../rebalancing/Proposal";

export function Overview() {
  const fleet = useFleet();
  const rebalancing = useLive<Rebalancing>(`${api}/rebalancing`, 5000);
  return (
    <>
      <Title>Overview</Title>
      <Proposal plan={rebalancing.data?.proposed} />
      {fleet ? <Whole fleet={fleet} /> : <Notice live={{ data: undefined, error: undefined }} what="the fleet" />}
      <div className="two">
        <Waiting />
        <Incidents />
        <Running />
        <LatestJobs />
      </div>
      <PastDay />
    </>
  );
}

function Whole({ fleet }: { fleet: Fleet }) {
  const now = useNow();
  const spend = useLive<CostReport>(`${api}/cost?since=1h`, 30_000);
  const { regions, queues } = fleet;
  // What a region did that does not answer may be over by now: it is not counted.
  const heard = regions.filter((region) => region.state !== "Unreachable");
  const sum = (of: (region: Region) => number | undefined, all = heard) =>
    all.reduce((whole, region) => whole + (of(region) ?? 0), 0);
  const oldest = queues
    .filter((q) => heard.some((region) => region.region === q.region))
    .map((q) => q.oldestWaitingSince)
    .filter((at) => at !== undefined)
    .sort()[0];

  return (
    <>
      {heard.filter((region) => region.diskFull).map((region) => (
        <div key={region.region} className="notice bad" role="status">
          <strong>{region.region} is short of space.</strong> {region.diskFull}{" "}
          <Link href={`/storage?region=${region.region}`}>See who stores most.</Link>
        </div>
      ))}
      <Gpus regions={regions} />
      <div className="cards">
        <Card title="Running tasks" note={heard.length < regions.length && "in the regions that answer"}>{count(sum((r) => r.running))}</Card>
        <Card title="Waiting in queues" note={oldest && `the oldest for ${duration(now - new Date(oldest).getTime())}`}>
          {count(sum((r) => r.pending))}
        </Card>
        <Card
          title="Cost rate"
          note={<Link href="/cost">{spend.data ? `${usd(spend.data.usd)} in the last hour` : "Cost"}</Link>}
        >
          {spend.data ? `${usd(spend.data.usdPerHour)}/h` : "…"}
        </Card>
        <Card title="Nodes ready">
          {count(sum((r) => r.readyNodes))} / {count(sum((r) => r.nodes, regions))}
        </Card>
        <Card title="Regions ready">
          {regions.filter((region) => region.state === "Ready").length} / {regions.length}
        </Card>
      </div>
      <Panel title="Regions" extra={<Link href="/topology">Nodes and devices</Link>}>
        <Regions regions={regions} />
      </Panel>
      <Holdings regions={regions} />
    </>
  );
}

function Regions({ regions }: { regions: Region[] }) {
  const columns = [
    { title: "Region" },
    { title: "State" },
    { title: "Nodes", isNumber: true },
    { title: "Cores allocated" },
    { title: "Running", isNumber: true },
    { title: "Waiting", isNumber: true },
  ];
  return (
    <Table name="Regions" columns={columns}>
      {regions.map((region) => (
        <tr key={region.region}>
          <td>
            <Link href={`/topology?region=${region.region}`}>{region.region}</Link>
          </td>
          <td className="long narrow">
            <RegionChip region={region} />
            {region.state !== "Ready" && (
              <small title={region.message}>
                {" "}
                {region.state === "Unreachable" && !region.isDegraded ? <LastHeard at={region.asOf} /> : region.message}
              </small>
            )}
          </td>
          <td className="number">
            {region.readyNodes ?? "?"} / {region.nodes ?? "?"}
          </td>
          <td>
            {region.total && (
              <Meter
                part={region.allocated?.milliCpu ?? 0}
                of={region.total.milliCpu}
                text={`${cores(region.allocated ?? { milliCpu: 0 })} of ${cores(region.total)}`}
              />
            )}
          </td>
          <td className="number">{region.running === undefined ? "?" : count(region.running)}</td>
          <td className="number">{region.pending === undefined ? "?" : count(region.pending)}</td>
        </tr>
      ))}
    </Table>
  );
}
