import { useState } from "react";
import { go, Link, useFilters } from "../frame/address";
import { api, query } from "../live/ask";
import { useLive } from "../live/useLive";
import { useFleet } from "../live/watch";
import type { Grain, Json } from "../live/wire";
import { Card, Panel, Title } from "../parts/Card";
import { differences, related } from "../parts/differences";
import { Notice } from "../parts/Notice";
import { Table } from "../parts/Table";
import { useNow } from "../parts/useNow";
import { clock, many, since } from "../parts/words";

const kinds = {
  node: "us-east/n01", job: "us-east.01J…", task: "us-east.01J…/0", service: "team/name", schedule: "us-east.01J…",
  region: "us-east", seat: "us-east", coordinator: "us-east", mirror: "us-east", pool: "us-east",
};

/** What a grain has stored and what it has in memory. The server wakes none for this. */
export function Grains({ kind, name }: { kind: string | undefined; name: string }) {
  const [filters] = useFilters();
  const first = useFleet()?.regions[0]?.region;
  // The key of a service names no region, and every region has a grain of it.
  const region = filters.get("region") ?? (kind === "service" ? first : undefined) ?? "";
  return (
    <>
      <Title extra={<Search key={`${kind}/${name}/${region}`} kind={kind ?? "node"} name={name} region={region} />}>Grain inspector</Title>
      {kind && name ? <State kind={kind} name={name} region={region} /> : <Begin />}
    </>
  );
}

function Search(start: { kind: string; name: string; region: string }) {
  const [kind, setKind] = useState(start.kind);
  const [name, setName] = useState(start.name);
  const regions = useFleet()?.regions;
  const [region, setRegion] = useState(start.region);
  return (
    <form
      className="filters"
      role="search"
      onSubmit={(event) => {
        event.preventDefault();
        if (name.trim()) go(`/grains/${kind}/${name.trim()}${query({ region })}`);
      }}
    >
      <label>
        Kind
        <select value={kind} onChange={(event) => setKind(event.target.value)}>
          {Object.keys(kinds).map((k) => (
            <option key={k}>{k}</option>
          ))}
        </select>
      </label>
      <label>
        Key
        <input data-filter size={36} value={name} placeholder={kinds[kind as keyof typeof kinds]} onChange={(event) => setName(event.target.value)} />
      </label>
      {(kind === "task" || kind === "service") && (
        <label>
          Record in
          <select value={region} onChange={(event) => setRegion(event.target.value)}>
            <option value="">{kind === "task" ? "its own region" : "the first region"}</option>
            {regions?.map((r) => (
              <option key={r.region}>{r.region}</option>
            ))}
          </select>
        </label>
      )}
      <button type="submit" className="main">
        Inspect
      </button>
    </form>
  );
}

function Begin() {
  const regions = useFleet()?.regions;
  return (
    <Panel title="What this shows">
      <p>
        Each region, node, job, task and service is a grain with one stored row. This page shows that row,
        the grain's state in
        memory, and the differences. Inspecting a grain does not activate it.
      </p>
      <h3>Start with a region</h3>
      <ul className="plain">
        {regions?.map((r) => (
          <li key={r.region}>
            <Link href={`/grains/region/${r.region}`}>{r.region}</Link>
          </li>
        ))}
      </ul>
    </Panel>
  );
}

function State({ kind, name, region }: { kind: string; name: string; region: string }) {
  const live = useLive<Grain>(`${api}/grains/${kind}/${name}${query({ region })}`, 2000);
  const now = useNow();
  const grain = live.data;
  if (!grain) return <Notice live={live} what="the grain" />;
  const isBoth = grain.stored !== undefined && grain.memory !== undefined;
  const changes = isBoth ? differences(grain.stored, grain.memory) : [];
  const others = related(grain.memory ?? grain.stored, grain.key);
  return (
    <>
      <div className="cards">
        <Card title="In memory" note={grain.activeSince && `since ${clock(grain.activeSince)}, ${since(grain.activeSince, now)}`}>
          {grain.silo ? "Active" : "Not active"}
        </Card>
        <Card title="Silo" note={`region ${grain.region}`}>
          {grain.silo ? <span title={grain.silo}>{address(grain.silo)}</span> : "none"}
        </Card>
        <Card title="Stored version (ETag)">{grain.eTag ?? "nothing stored"}</Card>
        <Card title="Difference">{isBoth ? (changes.length === 0 ? "None" : many(changes.length, "field")) : "Not comparable"}</Card>
        <Card title="Outbox" note={grain.owes.length > 0 ? "resent until answered" : undefined}>
          {many(grain.owes.length, "message")}
        </Card>
      </div>
      {changes.length > 0 && (
        <Panel title="Differences">
          <Table name="Differences" columns={[{ title: "Field" }, { title: "Stored" }, { title: "In memory" }]}>
            {changes.slice(0, 100).map((change) => (
              <tr key={change.path}>
                <td>
                  <code>{change.path}</code>
                </td>
                <td className="long">{change.stored}</td>
                <td className="long">{change.memory}</td>
              </tr>
            ))}
          </Table>
        </Panel>
      )}
      {grain.holds && <Holds holds={grain.holds} />}
      <div className="two">
        <Tree title="Stored" state={grain.stored} nothing="Nothing is stored under this key." />
        <Tree title="In memory" state={grain.memory} nothing={grain.silo ? "The grain has no row yet." : "The grain is not active."} />
      </div>
      {(others.length > 0 || grain.owes.length > 0) && (
        <Panel title="Related">
          <ul className="plain">
            {others.map((other) => (
              <li key={other.key}>
                {other.kind} <Link href={`/grains/${other.kind}/${other.key}`}>{other.key}</Link>
              </li>
            ))}
            {grain.owes.map((owed, index) => (
              <li key={`owed ${index}`}>Outbox: {owed}</li>
            ))}
          </ul>
        </Panel>
      )}
    </>
  );
}

function Holds({ holds }: { holds: NonNullable<Grain["holds"]> }) {
  const columns = ["For", "Capacity", "Why", "From", "Until"].map((title) => ({ title }));
  return (
    <Panel title="Holds">
      {holds.length === 0 ? (
        <p className="muted">No capacity is held or reserved.</p>
      ) : (
        <Table name="Holds" columns={columns}>
          {holds.map((hold, index) => (
            <tr key={index}>
              <td className="long">
                <Link href={`/tasks/${hold.task}`}>{hold.task}</Link>
              </td>
              <td className="long">{hold.capacity}</td>
              <td className="long">{hold.why}</td>
              <td>{hold.from ? clock(hold.from) : "now"}</td>
              <td>{hold.until ? clock(hold.until) : "its start"}</td>
            </tr>
          ))}
        </Table>
      )}
    </Panel>
  );
}

/** S127.0.0.1:11111:157 is an address and the number of its start. Without room, the port gets a line of its own. */
const address = (silo: string) => {
  const [host, port] = silo.replace(/^S|:\d+$/g, "").split(/:(?=\d+$)/);
  return <>{host}:<wbr />{port}</>;
};

function Tree({ title, state, nothing }: { title: string; state: Json | undefined; nothing: string }) {
  return (
    <Panel title={title}>
      {state === undefined ? (
        <p className="muted">{nothing}</p>
      ) : (
        <pre className="text state" tabIndex={0} aria-label={title}>
          {JSON.stringify(state, null, 2)}
        </pre>
      )}
    </Panel>
  );
}
