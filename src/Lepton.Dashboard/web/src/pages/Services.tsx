import { Link } from "../frame/address";
import { api } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Page, Service } from "../live/wire";
import { Panel, Title } from "../parts/Card";
import { Command } from "../parts/Command";
import { Notice } from "../parts/Notice";
import { ServiceChip } from "../parts/StateChip";
import { Table } from "../parts/Table";
import { useUsers } from "../parts/Users";
import { count } from "../parts/words";
import { pageOf } from "../services/names";
import { price, TrafficCells, trafficColumns } from "../services/Traffic";

const columns = [
  { title: "Service" },
  { title: "Team" },
  { title: "State" },
  { title: "Revision", isNumber: true },
  { title: "Ready", isNumber: true },
  ...trafficColumns,
  { title: "Cost an hour", isNumber: true },
  { title: "Regions" },
];

const sample = `apiVersion: lepton.dev/v1
kind: Service
name: hello
run: [python3, -m, http.server, --bind, 127.0.0.1, "\${port}"]
resources: {cpus: 0.1, memory: 64MiB}
paths: [/]`;

export function Services() {
  const live = useLive<Page<Service>>(`${api}/services`, 2000);
  const services = live.data?.items;
  return (
    <>
      <Title extra={<Command line="lepton services" />}>Services</Title>
      {!services ? <Notice live={live} what="services" /> : services.length === 0 ? <First /> : <List of={services} />}
    </>
  );
}

function List({ of }: { of: Service[] }) {
  const users = useUsers();
  const shown = of.filter((service) => users.includes(service.owner));
  return (
    <Panel title="Services" text="Services, with the traffic of the last minute" extra={users.choices}>
      <Table name="Services" columns={[...columns, ...users.columns]}>
        {shown.map((service) => (
          <tr key={pageOf(service)}>
            <td>
              <Link href={pageOf(service)}>{service.name}</Link>
            </td>
            <td>{service.team}</td>
            <td>
              <ServiceChip state={service.state} />
            </td>
            <td className="number">{service.revision}</td>
            <td className="number">
              {count(service.ready)} / {count(service.desired)}
            </td>
            <TrafficCells traffic={service.traffic} />
            <td className="number">{price(service.usdPerHour)}</td>
            <td className="long narrow">
              {service.regions
                .filter(({ state }) => state !== "Forwarding")
                .map(({ region, state }) => (state === "Unreachable" ? `${region} (does not answer)` : region))
                .join(", ")}
            </td>
            {users.cell(service.owner)}
          </tr>
        ))}
      </Table>
    </Panel>
  );
}

function First() {
  return (
    <Panel title="There is no service yet">
      <div className="first-service">
        <p>
          A service is a program that answers HTTP requests. Lepton keeps its replicas running and gives it an address.
          To make one, save this as <code>hello.yaml</code> and submit it:
        </p>
        <pre className="text" tabIndex={0} aria-label="Spec of a service">
          {sample}
        </pre>
        <Command line="lepton submit hello.yaml --wait" />
      </div>
    </Panel>
  );
}
