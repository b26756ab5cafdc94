import { useFilters } from "../frame/address";
import { api } from "../live/ask";
import { useLive } from "../live/useLive";
import type { History } from "../live/wire";
import { Panel } from "./Card";
import { Chart, type Line } from "./Chart";
import { Choices } from "./Choices";
import { Empty, Notice } from "./Notice";
import { count } from "./words";

type Minute = History["items"][number];

const periods = [
  ["1h", "Hour"],
  ["", "Day"],
] as const;

const minute = 60;
const whole = (value: number) => (Number.isInteger(value) ? count(value) : "");

/** The load of the fleet by the minute. The lines have a gap where the server did not run. */
export function PastDay() {
  const live = useLive<History>(`${api}/history`, 15_000);
  const [filters, change] = useFilters();
  const past = filters.get("past") === "1h" ? "1h" : "";
  const all = live.data?.items ?? [];
  const to = all.at(-1)?.at ?? 0;
  const byTime = new Map(all.map((one) => [one.at, one]));
  const from = Math.max(all[0]?.at ?? 0, past ? to - 60 * minute : 0);
  const x = Array.from({ length: (to - from) / minute + 1 }, (_, at) => from + at * minute);
  const line = (name: string, colour: string, key: keyof Minute, isDashed = false): Line => ({
    name,
    colour,
    isDashed,
    values: x.map((at) => byTime.get(at)?.[key] ?? null),
  });
  const tasks = [line("Running tasks", "--line-1", "running"), line("Waiting tasks", "--line-2", "waiting", true)];
  const devices = [
    line("Devices", "--line-6", "devices", true),
    line("Allocated", "--line-3", "allocatedDevices"),
    // Emulated devices never count as busy, and a line at zero would call them idle.
    ...(all.some((one) => one.busyDevices > 0) ? [line("Busy", "--line-4", "busyDevices")] : []),
  ];
  return (
    <Panel
      title="History"
      extra={<Choices name="Period" values={periods} value={past} change={(next) => change({ past: next })} />}
      text={`${past ? "Past hour" : "Past day"}, the peak of each minute`}
    >
      {!live.data ? (
        <Notice live={live} what="the history" />
      ) : all.length === 0 ? (
        <Empty>This server has just started. Its first sample comes within a minute.</Empty>
      ) : (
        <div className="charts large">
          <figure>
            <Chart name="Tasks" x={x} lines={tasks} unit={whole} hasGaps />
          </figure>
          {all.some((one) => one.devices > 0) && (
            <figure>
              <Chart name="Devices" x={x} lines={devices} unit={whole} hasGaps />
            </figure>
          )}
        </div>
      )}
    </Panel>
  );
}
