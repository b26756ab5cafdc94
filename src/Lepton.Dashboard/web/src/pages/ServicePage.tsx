import { Link } from "../frame/address";
import { query } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Service } from "../live/wire";
import { Panel, Title } from "../parts/Card";
import { Command } from "../parts/Command";
import { Facts } from "../parts/Facts";
import { Notice } from "../parts/Notice";
import { ServiceChip } from "../parts/StateChip";
import { clock, many } from "../parts/words";
import { Actions, useMayChange } from "../services/Actions";
import { CanaryNotice } from "../services/CanaryNotice";
import { urlOf } from "../services/names";
import { LastFailure, RegionNotices, Regions, Replicas } from "../services/Regions";
import { Revisions } from "../services/Revisions";
import { TrafficCards } from "../services/Traffic";
import { TrafficCharts } from "../services/TrafficCharts";

export function ServicePage({ team, name }: { team: string; name: string }) {
  const live = useLive<Service>(urlOf({ team, name }), 2000);
  const isAllowed = useMayChange();
  const service = live.data;
  if (!service) {
    return (
      <>
        <Title>Service</Title>
        <Notice live={live} what={`service ${name}`} />
      </>
    );
  }
  const mayChange = isAllowed && service.state !== "Removed";
  const newest = service.revisions?.[0];
  return (
    <>
      <Title
        extra={
          <>
            <ServiceChip state={service.state} />
            {service.revision !== undefined && <span className="muted">revision {service.revision}</span>}
            <span className="gap" />
            {mayChange && <Actions service={service} done={live.again} />}
          </>
        }
      >
        {service.name}
      </Title>
      <Command line={service.address} />
      {newest?.failure && newest.number !== service.revision && (
        <div className="notice bad" role="status">
          <strong>Revision {newest.number} was rolled back:</strong> {newest.failure}
        </div>
      )}
      <CanaryNotice service={service} />
      <RegionNotices service={service} />
      <TrafficCards service={service} />
      <TrafficCharts traffic={service.traffic} />
      <Regions service={service} />
      <Replicas service={service} />
      <div className="two">
        <Details service={service} />
        <Revisions service={service} mayChange={mayChange} done={live.again} />
      </div>
    </>
  );
}

function Details({ service }: { service: Service }) {
  const { team, name, regions, pageAddress } = service;
  const callers: Record<string, string> = {
    team: `every key of team ${team}`,
    owner: `the keys of ${service.owner}`,
    anybody: "anybody, without a key",
  };
  const failed = regions.filter((region) => region.lastFailure);
  return (
    <Panel title="Details">
      <Facts
        of={{
          Addresses: regions
            .filter((region) => region.address)
            .map(({ region, address }) => (
              <div key={region}>
                <small>{region}</small> <code>{address}</code>
              </div>
            )),
          "In a browser": pageAddress && (
            <a href={pageAddress} target="_blank" rel="noreferrer">
              {pageAddress}
            </a>
          ),
          Access: callers[service.access] ?? service.access,
          Team: team,
          Owner: service.owner,
          "Scaling target": `${many(service.target, "open request")} for each replica`,
          Residency: service.residency,
          Changed: `${clock(service.changedAt)} by ${service.changedBy}`,
          "Last failure":
            failed.length > 0 &&
            failed.map((region) => (
              <div key={region.region}>
                {region.region}: <LastFailure region={region} />
              </div>
            )),
          Grains: regions.map(({ region }) => (
            <span key={region}>
              <Link href={`/grains/service/${team}/${name}${query({ region })}`}>{region}</Link>{" "}
            </span>
          )),
        }}
      />
    </Panel>
  );
}
