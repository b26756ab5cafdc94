import { Link } from "../frame/address";
import type { Region } from "../live/wire";
import { count } from "./words";

export interface Use {
  computing: number;
  held: number;
  idle: number;
  free: number;
  broken: number;
}

/** What the devices of some regions do. A region of an earlier version only says what is held. */
export function useOf(regions: Region[]): Use {
  const all: Use = { computing: 0, held: 0, idle: 0, free: 0, broken: 0 };
  for (const region of regions) {
    const total = region.devices.reduce((sum, pool) => sum + pool.total, 0);
    const free = region.devices.reduce((sum, pool) => sum + pool.freeDevices, 0);
    const broken = region.devices.reduce((sum, pool) => sum + pool.unhealthy, 0);
    const use = region.use ?? { computing: 0, held: Math.max(0, total - free - broken), idle: 0, free, broken };
    for (const name of Object.keys(all) as (keyof Use)[]) all[name] += use[name];
  }
  return all;
}

const kinds = [
  { use: "computing", name: "busy", look: "held" },
  { use: "held", name: "allocated", look: "unsaid" },
  { use: "idle", name: "allocated but idle", look: "wasted" },
  { use: "free", name: "free", look: "free" },
  { use: "broken", name: "unhealthy or draining", look: "broken" },
] as const;

/** Whole percents that add up to 100: those that lose most by rounding down are rounded up. */
export function percentsOf(use: Use): Map<keyof Use, number> {
  const all = kinds.reduce((sum, k) => sum + use[k.use], 0);
  const exact = kinds.map((k) => [k.use, (100 * use[k.use]) / all] as const).sort(([, a], [, b]) => (b % 1) - (a % 1));
  const left = 100 - exact.reduce((sum, [, share]) => sum + Math.floor(share), 0);
  return new Map(exact.map(([name, share], at) => [name, Math.floor(share) + (at < left ? 1 : 0)]));
}

/**
 * What devices do, as one bar: what is held but idle is what to look after first. Of those that are only held, as emulated
 * ones, nobody can say more.
 */
export function UseBar({ use }: { use: Use }) {
  const all = use.computing + use.held + use.idle + use.free + use.broken;
  const percents = percentsOf(use);
  const text = (n: number) => count(Math.round(n * 10) / 10);
  return (
    <div className="stack">
      <div
        className="bar thick"
        role="img"
        aria-label={`Devices: ${kinds.map((k) => `${text(use[k.use])} ${k.name}`).join(", ")}`}
      >
        {kinds.map(
          (k) =>
            use[k.use] > 0 && <span key={k.use} className={k.look} style={{ width: `${(use[k.use] / all) * 100}%` }} />,
        )}
      </div>
      <div className="legend">
        <strong>{text(all)} devices</strong>
        {kinds
          .filter((k) => use[k.use] > 0)
          .map((k) => (
            <Link key={k.use} href={`/topology?view=devices&filter=use:${k.use}`}>
              <i className={k.look} aria-hidden="true" />
              {text(use[k.use])} {k.name} <small>{percents.get(k.use)} %</small>
            </Link>
          ))}
      </div>
    </div>
  );
}
