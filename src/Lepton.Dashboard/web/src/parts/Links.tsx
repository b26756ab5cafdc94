import { api } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Page, Region, RegionLink } from "../live/wire";
import { count, duration, figure, many } from "./words";

interface Way {
  from: number;
  to: number;
  /** As both ends see it; one that does not answer says nothing. */
  ends: { by: string; link: RegionLink }[];
}

const stepHeight = 20;

/** Arcs are drawn for as many regions as lie beside each other on a page. */
const mostDrawn = 4;

/** How the regions stand with each other: they exchange a beat each second. */
export function Links({ regions }: { regions: string[] }) {
  const told = useLive<Page<Region>>(`${api}/regions`, 3000).data?.items;
  const ways = waysOf(regions, told ?? []);
  if (ways.length === 0) return null;
  if (regions.length > mostDrawn) {
    return (
      <ul className="ways" aria-label="Links between regions">
        {ways
          .toSorted((a, b) => Number(isCut(b)) - Number(isCut(a)) || (roundTrip(b) ?? 0) - (roundTrip(a) ?? 0))
          .slice(0, 8)
          .map((way) => (
            <li key={`${way.from} ${way.to}`} className={isCut(way) ? "cut" : undefined}>
              {regions[way.from]} – {regions[way.to]}: {words(way)}
            </li>
          ))}
        {ways.length > 8 && <li>{count(ways.length - 8)} more are faster</li>}
      </ul>
    );
  }
  const height = (regions.length - 1) * stepHeight + 10;
  const x = (region: number) => ((region + 0.5) / regions.length) * 100;
  const top = (way: Way) => (regions.length - 1 - (way.to - way.from)) * stepHeight + 10;
  return (
    <div className="ways drawn" style={{ height }}>
      <svg viewBox={`0 0 100 ${height}`} preserveAspectRatio="none" aria-hidden="true">
        {ways.map((way) => {
          // A curve like this one reaches three quarters of the way to its control points.
          const control = height - (height - top(way)) / 0.75;
          return (
            <path
              key={`${way.from} ${way.to}`}
              className={isCut(way) ? "cut" : undefined}
              d={`M${x(way.from)} ${height}C${x(way.from)} ${control} ${x(way.to)} ${control} ${x(way.to)} ${height}`}
            />
          );
        })}
      </svg>
      <ul aria-label="Links between regions">
        {ways.map((way) => (
          <li
            key={`${way.from} ${way.to}`}
            className={isCut(way) ? "cut" : undefined}
            style={{ left: `${(x(way.from) + x(way.to)) / 2}%`, top: top(way) }}
            title={way.ends.map(({ by, link }) => `${by} sent ${many(link.tasksSent, "task")} to ${link.to}`).join("; ")}
          >
            <span className="unseen">
              {regions[way.from]} – {regions[way.to]}:{" "}
            </span>
            {words(way)}
          </li>
        ))}
      </ul>
    </div>
  );
}

function waysOf(regions: string[], told: Region[]): Way[] {
  const ways: Way[] = [];
  for (let from = 0; from < regions.length; from++) {
    for (let to = from + 1; to < regions.length; to++) {
      const pair = [regions[from]!, regions[to]!];
      const ends = told.flatMap((region) =>
        (region.links ?? [])
          .filter((link) => pair.includes(region.region) && pair.includes(link.to))
          .map((link) => ({ by: region.region, link })),
      );
      if (ends.length > 0) ways.push({ from, to, ends });
    }
  }
  return ways;
}

const isCut = (way: Way) => way.ends.some(({ link }) => link.isCut);

const roundTrip = (way: Way) => {
  const known = way.ends.map(({ link }) => link.roundTripMs).filter((ms) => ms !== undefined);
  return known.length > 0 ? Math.min(...known) : undefined;
};

function words(way: Way): string {
  const age = Math.max(...way.ends.map(({ link }) => link.ageSeconds ?? -1));
  if (isCut(way)) return age < 0 ? "down, never connected" : `down for ${duration(age * 1000)}`;
  const sent = way.ends.reduce((sum, { link }) => sum + link.tasksSent, 0);
  const time = roundTrip(way);
  const rates = way.ends.map(({ link }) => link.megabitPerSecond).filter((rate) => rate !== undefined);
  return [
    time === undefined ? "no answer yet" : `${figure(time < 10 ? time : Math.round(time))} ms`,
    rates.length > 0 && `${rates.map((rate) => count(Math.ceil(rate))).join(" and ")} Mbit/s`,
    sent > 0 && `${many(sent, "task")} sent`,
  ]
    .filter(Boolean)
    .join(" · ");
}
