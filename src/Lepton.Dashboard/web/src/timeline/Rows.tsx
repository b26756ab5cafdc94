import { memo } from "react";
import { Link } from "../frame/address";
import { query } from "../live/ask";
import { modelsOf } from "../parts/NodeCard";
import { clock, count, duration, figure, many, plain } from "../parts/words";
import { type Box, boxesOf, type NodeRow, type Span, usageOf } from "./layout";

/** Gives the class that colours the work of a queue. */
export type Colours = (queue: string) => string;

const preempted = ["Preempted", "Resized"];
const ordinary = ["Running", "Completed", "StoppedEarly", "Cancelled", "Superseded"];

/** The class that marks how an attempt has ended. */
const markOf = (state: string) =>
  state === "Reserved" ? "is-reserved"
  : state === "Migrated" ? "is-moved"
  : preempted.includes(state) ? "is-preempted"
  : ordinary.includes(state) ? ""
  : "is-failed";

/** The picture is about so many pixels wide, and a region's curve has so many steps. */
const [pixels, steps] = [1000, 200];

const percent = (part: number) => `${(part * 100).toFixed(3)}%`;
export const leftOf = (at: number, span: Span) => percent((at - span.from) / (span.to - span.from));

interface Drawn {
  span: Span;
  colours: Colours;
}

type NodeProps = Drawn & { row: NodeRow; height: number };

export const NodeLine = memo(function NodeLine({ row, span, colours, height }: NodeProps) {
  const { boxes, lanes } = boxesOf(row, (3 * (span.to - span.from)) / pixels);
  const name = row.id.slice(row.id.indexOf("/") + 1);
  const devices = row.node?.devices.length;
  return (
    <>
      <div className="label">
        {row.node ? <Link href={`/topology${query({ node: row.id })}`}>{name}</Link> : name}{" "}
        <small>{!row.node ? "gone" : devices ? `${devices} × ${modelsOf(row.node)}` : ""}</small>
      </div>
      <div className="bars">
        {boxes.map((box, at) => (
          <Link
            key={at}
            href={`/jobs/${box.job.id}`}
            className={`${colours(box.job.queue)} ${markOf(box.state)}`}
            title={describe(box)}
            aria-label={describe(box)}
            style={{
              left: leftOf(box.from, span),
              width: percent((box.to - box.from) / (span.to - span.from)),
              top: percent(box.lane / lanes),
              height: percent(box.lanes / lanes),
            }}
          >
            {(height * box.lanes) / lanes >= 12 && <span>{box.job.name}</span>}
          </Link>
        ))}
      </div>
    </>
  );
});

function describe({ job, devices, from, to, state, attempts }: Box): string {
  const when = `from ${clock(new Date(from).toISOString())} for ${duration(to - from)}`;
  return [
    job.name,
    `queue ${job.queue}`,
    devices > 0 && `${figure(devices)} × GPU`,
    attempts > 1 && many(attempts, "attempt"),
    state !== "Reserved" && when,
    state === "Migrated" ? "moved" : plain(state).toLowerCase(),
  ]
    .filter(Boolean)
    .join(", ");
}

interface RegionProps extends Drawn {
  region: string;
  rows: NodeRow[];
  isOpen: boolean;
  toggle: () => void;
}

/** A region's devices by queue, stacked. It sums up all its nodes, however many they are. */
export function RegionLine({ region, rows, span, colours, isOpen, toggle }: RegionProps) {
  const devices = rows.reduce((sum, row) => sum + (row.node?.devices.length ?? 0), 0);
  return (
    <>
      <div className="label">
        <button type="button" className="quiet" aria-expanded={isOpen} onClick={toggle}>
          <span aria-hidden="true">{isOpen ? "▾" : "▸"}</span> <strong>{region}</strong>
        </button>
        <small>
          {many(rows.length, "node")}, {count(devices)} GPUs
        </small>
      </div>
      <div className="bars">
        <Usage rows={rows} span={span} colours={colours} devices={devices} />
      </div>
    </>
  );
}

const Usage = memo(function Usage({ rows, span, colours, devices }: Drawn & { rows: NodeRow[]; devices: number }) {
  let below = new Array<number>(steps).fill(0);
  const layers = [...usageOf(rows, span, steps)].sort().map(([queue, held]) => {
    below = below.map((sum, step) => sum + held[step]!);
    return { queue, top: below };
  });
  const most = Math.max(1, devices, ...below);
  const outline = (top: number[]) => top.map((held) => `V${(most - held).toFixed(1)}h1`).join("");
  return (
    <svg viewBox={`0 0 ${steps} ${most}`} preserveAspectRatio="none" width={leftOf(span.now, span)} aria-hidden="true">
      {layers.toReversed().map(({ queue, top }) => (
        <path key={queue} className={colours(queue)} d={`M0 ${most}${outline(top)}V${most}z`} />
      ))}
    </svg>
  );
});
