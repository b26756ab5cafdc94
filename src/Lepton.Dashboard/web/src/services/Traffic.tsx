import type { Service, ServiceTraffic } from "../live/wire";
import { Card } from "../parts/Card";
import type { Column } from "../parts/Table";
import { count, many, usd } from "../parts/words";

const threeDigits = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });
const none = "–";

export const rate = (perSecond: number) => threeDigits.format(perSecond);
export const price = (dollars: number | undefined) => (dollars === undefined ? none : usd(dollars));

export function latency(ms: number | undefined): string {
  if (ms === undefined) return none;
  return ms < 1000 ? `${threeDigits.format(ms)} ms` : `${threeDigits.format(ms / 1000)} s`;
}

export const trafficColumns: Column[] = ["Requests/s", "p50", "p99", "Errors", "Refused"].map((title) => ({
  title,
  isNumber: true,
}));

/** These cells stand below `trafficColumns`. A region that does not answer has no traffic. */
export function TrafficCells({ traffic }: { traffic: ServiceTraffic | undefined }) {
  return (
    <>
      <td className="number">{traffic ? rate(traffic.requestsPerSecond) : none}</td>
      <td className="number">{latency(traffic?.latencyP50Ms)}</td>
      <td className="number">{latency(traffic?.latencyP99Ms)}</td>
      <td className="number">{traffic ? count(traffic.errors) : none}</td>
      <td className="number">{traffic ? count(traffic.refused) : none}</td>
    </>
  );
}

export function TrafficCards({ service }: { service: Service }) {
  const { traffic, min, max, usdPerHour, usdPerThousandRequests } = service;
  const bounds = min === max ? count(min) : `${count(min)} to ${count(max)}`;
  const each =
    usdPerThousandRequests === undefined ? "no requests" : `${usd(usdPerThousandRequests)} for 1,000 requests`;
  return (
    <div className="cards">
      <Card title="Replicas ready" note={`${bounds} in each region`}>
        {count(service.ready)} / {count(service.desired)}
      </Card>
      <Card title="Requests a second" note={`${count(traffic.requests)} in the last minute`}>
        {rate(traffic.requestsPerSecond)}
      </Card>
      <Card title="Latency, p50" note={`p99: ${latency(traffic.latencyP99Ms)}`}>
        {latency(traffic.latencyP50Ms)}
      </Card>
      <Card title="Errors" note={`of ${many(traffic.requests, "request")}`}>
        {count(traffic.errors)}
      </Card>
      <Card title="Refused" note="with status 429">
        {count(traffic.refused)}
      </Card>
      <Card title="Cost an hour" note={usdPerHour === undefined ? "a replica has no price" : each}>
        {price(usdPerHour)}
      </Card>
    </div>
  );
}
