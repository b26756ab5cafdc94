import type { Pass } from "../live/wire";
import { Chart } from "../parts/Chart";
import { count, figure } from "../parts/words";
import { signed } from "./gains";

type Search = NonNullable<Pass["search"]>;

const sum = (numbers: number[]) => numbers.reduce((all, one) => all + one, 0);

export const tried = (search: Search) => count(sum(search.tried));
export const accepted = (search: Search) =>
  `${figure(Math.round((1000 * sum(search.accepted)) / Math.max(1, sum(search.tried))) / 10)} %`;

const time = (seconds: number) =>
  Math.abs(seconds) < 10 ? `${figure(seconds).replace("-", "−")}s` : signed(seconds);

/** The course of one annealing pass over its steps. */
export function SearchCharts({ search }: { search: Search }) {
  const steps = search.tried.map((_, step) => step);
  const shares = search.tried.map((all, step) => (all > 0 ? (100 * search.accepted[step]!) / all : null));
  const common = { x: steps, of: "step", left: 64 } as const;
  return (
    <div className="charts search">
      <figure>
        <figcaption>
          <strong>Objective</strong> against the present placement
        </figcaption>
        <Chart
          {...common}
          name="Objective in seconds by step"
          lines={[
            { name: "current", values: search.objectiveSeconds, colour: "--line-1" },
            { name: "best so far", values: search.bestSeconds, colour: "--line-4", isDashed: true },
          ]}
          unit={time}
          fits
        />
      </figure>
      <figure>
        <figcaption>
          <strong>Temperature</strong> of each step
        </figcaption>
        <Chart
          {...common}
          name="Temperature in seconds by step"
          lines={[{ name: "temperature", values: search.temperatureSeconds, colour: "--line-2" }]}
          unit={time}
          top={Math.max(...search.temperatureSeconds, 1e-6)}
          hasLegend={false}
        />
      </figure>
      <figure>
        <figcaption>
          <strong>Accepted moves</strong> {accepted(search)} of {tried(search)}
        </figcaption>
        <Chart
          {...common}
          name="Percent of moves accepted by step"
          lines={[{ name: "accepted", values: shares, colour: "--line-3" }]}
          unit={(share) => `${share} %`}
          hasLegend={false}
        />
      </figure>
    </div>
  );
}
