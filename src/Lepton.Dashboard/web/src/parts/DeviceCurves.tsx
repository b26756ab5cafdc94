import type { FleetEvent, MetricSeries } from "../live/wire";
import { Chart, joined } from "./Chart";
import { laneLeft, ticks } from "./Timeline";
import { clock } from "./words";

/** Figures that the agent measures: `device.0.busy`. */
const form = /^device\.(\d+)\.(busy|memory)$/;

export const isOfDevice = (series: MetricSeries) => form.test(series.name);

const kinds = [
  ["busy", "utilisation"],
  ["memory", "memory in use"],
] as const;

const percents = (value: number) => `${value} %`;

/** What the devices of a task did, under its timeline and on the same axis, with what happened to their node. */
export function DeviceCurves({
  series,
  span,
  events,
}: {
  series: MetricSeries[];
  span: readonly [number, number];
  events: FleetEvent[];
}) {
  const [from, to] = [span[0] / 1000, span[1] / 1000];
  const here = events.filter(
    (event) => event.node && !event.task && new Date(event.at).getTime() >= span[0] && new Date(event.at).getTime() <= span[1],
  );
  const marks = here.map((event) => ({
    at: new Date(event.at).getTime() / 1000,
    text: event.text,
    isBad: event.level !== "Info",
  }));
  return (
    <>
      {kinds.map(([kind, words]) => {
        const ofKind = series.filter((one) => form.exec(one.name)?.[2] === kind);
        if (ofKind.length === 0) return null;
        const { x, values } = joined(ofKind.map((one) => ({ x: one.times, values: one.values })));
        return (
          <figure key={kind}>
            <figcaption>Device {words}</figcaption>
            <Chart
              name={`Device ${words}`}
              x={x}
              lines={ofKind.map((one, index) => ({
                name: `device ${form.exec(one.name)![1]}`,
                values: values[index]!,
              }))}
              span={[from, to]}
              at={ticks(...span).map((moment) => moment / 1000)}
              top={100}
              unit={percents}
              left={laneLeft}
              marks={marks}
              height={110}
              hasLegend={kind === "memory"}
            />
          </figure>
        );
      })}
      {here.length > 0 && (
        <ul className="plain marks" aria-label="Node events">
          {here.slice(0, 8).map((event) => (
            <li key={event.id}>
              <i className={event.level === "Info" ? "" : "bad"} aria-hidden="true" /> {clock(event.at)} {event.text}
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
