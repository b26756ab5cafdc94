import { useEffect } from "react";
import { go, Link, useFilters } from "../frame/address";
import { api, query } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Grain } from "../live/wire";
import { Card, Panel } from "../parts/Card";
import { Command } from "../parts/Command";
import { Notice } from "../parts/Notice";
import { useNow } from "../parts/useNow";
import { since } from "../parts/words";
import { Graph } from "./Graph";
import { RawState } from "./RawState";
import { Cell, pageLength, Rows } from "./Tables";

/** The pages that show the same thing to its users. */
const pages: Record<string, string> = {
  Job: "/jobs/", Task: "/tasks/", Node: "/topology?node=", Service: "/service/", Schedule: "/schedules/",
};

/** S127.0.0.1:11111:157 is an address and the number of its start. */
const addressOf = (silo: string) => silo.replace(/^S|:\d+$/g, "");

/** One grain: its neighbours, what it decides on, its recent messages and its raw state. */
export function GrainView({ kind, name, region }: { kind: string; name: string; region: string }) {
  const [filters, change] = useFilters();
  const page = { table: filters.get("table"), offset: filters.get("offset"), limit: pageLength };
  const live = useLive<Grain>(`${api}/grains/${kind}/${name}${query({ inspect: "true", region, ...page })}`, 2000);
  const now = useNow();
  const grain = live.data ?? (live.error ? undefined : live.last);
  // A name may come to mean another job, so the address keeps the key. That of a stand-in begins with @.
  const key = grain?.key.replace(/^@/, "") ?? name;
  useEffect(() => {
    if (key !== name.replace(/^@/, "")) go(`/grains/${kind}/${key}${location.search}`, true);
  }, [kind, name, key]);
  if (!grain) return <Notice live={live} what="the grain" />;
  return (
    <>
      <p className="summary about-grain">
        <span>
          <strong>
            {grain.kind} {grain.key}
          </strong>{" "}
          {!key.startsWith(grain.region) && `in ${grain.region} `}
          {grain.silo && grain.activeSince
            ? `has been active for ${since(grain.activeSince, now)} on the silo ${addressOf(grain.silo)}.`
            : "is not active."}{" "}
          {grain.eTag === undefined ? "Nothing is stored." : `The stored version is ${grain.eTag}.`}{" "}
          {grain.kind in pages && <Link href={pages[grain.kind] + key}>Page of the {grain.kind.toLowerCase()}</Link>}
        </span>
        <Command line={`lepton grain ${kind} ${key}${region && ` --region ${region}`}`} />
      </p>
      {!!grain.facts?.length && (
        <div className="cards">
          {grain.facts.map((fact) => (
            <Card key={fact.name} title={fact.name} note="">
              <Cell of={fact.value} name={fact.name} />
            </Card>
          ))}
        </div>
      )}
      {grain.graph && <Graph graph={grain.graph} own={grain} />}
      {grain.tables?.map((table) => (
        <Rows
          key={table.name}
          table={table}
          turn={(offset) => change(offset ? { table: table.name, offset: `${offset}` } : { table: null, offset: null })}
        />
      ))}
      {grain.owes.length > 0 && (
        <Panel title="Stored outbox">
          <p className="muted">A restart would send these again. An answered one stays here until the next write.</p>
          <ul className="plain about-grain">
            {grain.owes.map((owed, index) => (
              <li key={index}>{owed}</li>
            ))}
          </ul>
        </Panel>
      )}
      <RawState grain={grain} />
    </>
  );
}
