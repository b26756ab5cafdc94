import type { Demand, MetricSeries } from "../live/wire";
import { Chart, joined } from "./Chart";
import { laneLeft, ticks } from "./Timeline";
import { bytes, figure } from "./words";

const [mebibyte, gibibyte] = [2 ** 20, 2 ** 30];
const cores = (value: number) => `${figure(Math.round(value * 100) / 100)} ${value === 1 ? "core" : "cores"}`;

interface Props {
  series: MetricSeries[];
  demand: Demand;
  span: readonly [number, number];
}

/** The cpus and memory that a task used against those that it requested, on the axis of its timeline. */
export function HostCurves({ series, demand, span }: Props) {
  const size = demand.memoryBytes >= 2 * gibibyte ? gibibyte : mebibyte;
  const kinds = [
    { name: "host.cpu", title: "CPU", requested: demand.milliCpu / 1000, per: 1, text: cores },
    { name: "host.memory", title: "Memory", requested: demand.memoryBytes, per: size, text: bytes },
  ];
  return kinds.map(({ name, title, requested, per, text }) => {
    const attempts = series.filter((one) => one.name === name);
    if (attempts.length === 0) return null;
    const peak = Math.max(...attempts.map((one) => one.max));
    const { x, values } = joined([
      ...attempts.map((one) => ({ x: one.times, values: one.values.map((value) => value / per) })),
      { x: [span[0] / 1000, span[1] / 1000], values: [requested / per, requested / per] },
    ]);
    const used = attempts.map((one, at) => ({
      name: `attempt ${one.attempt}`,
      colour: "--line-1",
      values: values[at]!,
    }));
    const limit = { name: "requested", colour: "--line-6", isDashed: true, values: values.at(-1)! };
    return (
      <figure key={name}>
        <figcaption>
          {title}{" "}
          <small>
            peak {text(peak)}, requested {text(requested)}
          </small>
        </figcaption>
        <Chart
          name={title}
          x={x}
          lines={[limit, ...used]}
          span={[span[0] / 1000, span[1] / 1000]}
          at={ticks(...span).map((moment) => moment / 1000)}
          top={(1.15 * Math.max(peak, requested)) / per}
          unit={(value) => text(value * per)}
          left={laneLeft}
          height={110}
          hasLegend={false}
        />
      </figure>
    );
  });
}
