import { useEffect, useRef } from "react";
import uPlot from "uplot";
import { keepDrawn, themeNow } from "./plots";
import { duration } from "./words";

export interface Line {
  name: string;
  values: (number | null | undefined)[];
  /** Name of the CSS variable that has its colour; by default each line has its own. */
  colour?: string;
  isDashed?: boolean;
}

/** Something that happened at one time, drawn across the curves. */
export interface Mark {
  at: number;
  text: string;
  isBad: boolean;
}

interface Props {
  name: string;
  /** Times in seconds since 1970, or steps. */
  x: number[];
  lines: Line[];
  of?: "time" | "step";
  height?: number;
  /** The span that is shown; by default that of the values. */
  span?: readonly [number, number];
  /** Highest value, where it is known: 100 for percents. */
  top?: number;
  marks?: Mark[];
  /** Where lines cross the drawing, for one that lies below an axis with names. */
  at?: number[];
  /** Room for the names of values on the left; other drawings with the same room lie on the same axis. */
  left?: number;
  unit?: (value: number) => string;
  /** Whether the values take all the height, as those of a loss do; counts begin at 0. */
  fits?: boolean;
  hasLegend?: boolean;
  /** Whether a missing value breaks the line. */
  hasGaps?: boolean;
}

const shortestSeconds = 60;
const dashes = [[], [6, 4], [2, 3], [10, 4, 2, 4], [1, 4], [12, 3]];
const colours = 6;

/** Lines over time or steps. Colours follow the theme; each line also has a pattern of its own. */
export function Chart(props: Props) {
  const { name, x, lines, of = "time", height = 150, hasLegend = true } = props;
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const now = useRef(props);
  now.current = props;
  const data = [x, ...lines.map((line) => line.values)] as uPlot.AlignedData;
  const shape = lines.map((line) => line.name).join("\n");

  useEffect(() => {
    const place = box.current!;
    const remove = keepDrawn(place, height, () => {
      const { colour, axis } = themeNow();
      const { left = 52, unit } = now.current;
      const overTime = {
        ...axis,
        values: (_: uPlot, at: number[]) => at.map(timeOf),
        space: 80,
        incrs: [10, 30, 60, 300, 600, 1200, 3600, 10800, 21600, 43200, 86400],
      };
      plot.current = new uPlot(
        {
          width: place.clientWidth,
          height,
          padding: [8, now.current.at ? 0 : 24, 0, 0],
          cursor: { y: false },
          legend: { show: false },
          scales: {
            x: { time: of === "time", range: (_, from, to) => spanOf(now.current, from, to) },
            y: { range: (_, least, most) => heightOf(now.current, least, most) },
          },
          axes: [
            now.current.at
              ? { ...axis, size: 6, splits: () => now.current.at!, values: () => [] }
              : { ...(of === "time" ? overTime : axis), size: 26, gap: 6 },
            { ...axis, size: left, ...(unit ? { values: (_: uPlot, at: number[]) => at.map(unit) } : {}) },
          ],
          series: [
            { label: of === "time" ? "Time" : "Step" },
            ...lines.map((line, index) => ({
              label: line.name,
              stroke: colour(colourOf(line, index)),
              width: 2,
              spanGaps: !now.current.hasGaps,
              // One value makes no line.
              points: { show: (plot: uPlot, at: number) => Array.from(plot.data[at]!).filter(isValue).length === 1 },
              dash: dashOf(line, index),
            })),
          ],
          hooks: { draw: [(u) => drawMarks(u, now.current.marks ?? [], colour("--bad"), colour("--muted"))] },
        },
        [now.current.x, ...now.current.lines.map((line) => line.values)] as uPlot.AlignedData,
        place,
      );
      return plot.current;
    });
    return () => {
      remove();
      plot.current = null;
    };
    // Drawn anew for other lines only; new values are handed over below.
  }, [shape, height, of]);

  useEffect(() => plot.current?.setData(data));
  const last = lines.map(
    (line) => `${line.name} ${line.values.findLast((value) => typeof value === "number") ?? "nothing"}`,
  );
  return (
    <>
      <div ref={box} role="img" aria-label={`${name}: ${last.join(", ")}`} />
      {hasLegend && (
        <div className="legend" aria-hidden="true">
          {lines.map((line, index) => (
            <span key={line.name}>
              <svg viewBox="0 0 24 4" width="24" height="4">
                <path
                  d="M0 2h24"
                  style={{ stroke: `var(${colourOf(line, index)})`, strokeDasharray: dashOf(line, index).join(" ") }}
                />
              </svg>{" "}
              {line.name}
            </span>
          ))}
        </div>
      )}
    </>
  );
}

const colourOf = (line: Line, index: number) => line.colour ?? `--line-${(index % colours) + 1}`;
const dashOf = (line: Line, index: number) =>
  line.isDashed ? [6, 4] : line.colour ? [] : dashes[index % dashes.length]!;

const timeOf = (at: number) => new Date(at * 1000).toLocaleTimeString("en-GB");

function spanOf({ of, span }: Props, from: number, to: number): uPlot.Range.MinMax {
  if (span) return [span[0], Math.max(span[1], span[0] + 1)];
  return of === "step" ? [from, Math.max(to, from + 1)] : [Math.min(from, to - shortestSeconds), to];
}

/** Counts begin at 0; losses and the like take the room that they need. */
function heightOf({ fits, top }: Props, least: number | null, most: number | null): uPlot.Range.MinMax {
  if (top !== undefined) return [0, top];
  if (least === null || most === null) return [0, 1];
  if (!fits) return [0, Math.max(4, most * 1.1)];
  const rest = (most - least || Math.abs(most) || 1) * 0.08;
  return [least - rest, most + rest];
}

function drawMarks(plot: uPlot, marks: Mark[], bad: string, other: string): void {
  const { ctx, bbox } = plot;
  ctx.save();
  for (const mark of marks) {
    const x = plot.valToPos(mark.at, "x", true);
    if (x < bbox.left || x > bbox.left + bbox.width) continue;
    ctx.strokeStyle = mark.isBad ? bad : other;
    ctx.lineWidth = devicePixelRatio;
    ctx.setLineDash(mark.isBad ? [] : [4, 4]);
    ctx.beginPath();
    ctx.moveTo(x, bbox.top);
    ctx.lineTo(x, bbox.top + bbox.height);
    ctx.stroke();
  }
  ctx.restore();
}

const isValue = (value: number | null | undefined) => typeof value === "number";

/** Series of different lengths on one axis. */
export function joined(series: { x: number[]; values: number[] }[]): {
  x: number[];
  values: (number | null | undefined)[][];
} {
  if (series.length === 0) return { x: [], values: [] };
  const [x, ...values] = uPlot.join(series.map((one) => [one.x, one.values]));
  return { x: [...(x as number[])], values: values as (number | null | undefined)[][] };
}

/** For axes that name a length of time. */
export const seconds = (value: number) => duration(value * 1000);
