import type uPlot from "uplot";
import { smoothed } from "./curves";
import type { Run } from "./runs";

export interface Line {
  run: Run;
  x: number[];
  y: number[];
  /** The values before smoothing. */
  raw: number[];
}

export interface Point {
  line: Line;
  at: number;
}

const reachPx = 40;
/** More faint lines than these would hide the smoothed ones. */
const mostRaw = 12;

/** The best comes last, so that it is drawn on top. */
export const linesOf = (runs: Run[], metric: string, isTime: boolean, smoothing: number): Line[] =>
  runs.toReversed().flatMap((run) => {
    const curve = run.curves.get(metric);
    if (!curve) return [];
    return { run, x: isTime ? curve.seconds : curve.steps, y: smoothed(curve.values, smoothing), raw: curve.values };
  });

/** The range of values between two x. Diverged tasks would flatten all others, so they count only when alone. */
export function heightOf(lines: Line[], from: number, to: number, isLog: boolean): [number, number] {
  const sound = lines.filter((line) => !line.run.nonFiniteMetrics);
  let [least, most] = [Infinity, -Infinity];
  for (const { x, y } of sound.length > 0 ? sound : lines) {
    y.forEach((value, at) => {
      if (x[at]! < from || x[at]! > to || (isLog && value <= 0)) return;
      [least, most] = [Math.min(least, value), Math.max(most, value)];
    });
  }
  if (least > most) return isLog ? [0.1, 1] : [0, 1];
  const factor = (most / least) ** 0.04;
  if (isLog) return factor > 1 ? [least / factor, most * factor] : [least / 2, most * 2];
  const rest = (most - least || Math.abs(most) || 1) * 0.04;
  return [least - rest, most + rest];
}

/** A logarithmic scale has no place for zero and less, so the line has a gap there. */
export function pathOf(plot: uPlot, x: number[], y: number[], onCanvas: boolean): string {
  let [path, pen] = ["", "M"];
  y.forEach((value, at) => {
    const isShown = value > 0 || plot.scales.y!.distr !== 3;
    const [left, top] = [plot.valToPos(x[at]!, "x", onCanvas), plot.valToPos(value, "y", onCanvas)];
    if (isShown) path += `${pen}${Math.round(left * 10) / 10} ${Math.round(Math.max(top, -1e5) * 10) / 10}`;
    pen = isShown ? "L" : "M";
  });
  return path;
}

/** A task that was stopped early ends in a cross, any other in a dot. */
export function drawLines(plot: uPlot, lines: Line[], bestColour: string): void {
  const { ctx, bbox } = plot;
  const px = devicePixelRatio;
  ctx.save();
  ctx.beginPath();
  ctx.rect(bbox.left - 5 * px, bbox.top, bbox.width + 10 * px, bbox.height);
  ctx.clip();
  ctx.lineJoin = "round";
  for (const { run, x, y, raw } of lines) {
    ctx.strokeStyle = ctx.fillStyle = run.isBest ? bestColour : run.colour;
    ctx.lineWidth = (run.isBest ? 3 : lines.length > 100 ? 1 : 1.4) * px;
    if (raw !== y && lines.length <= mostRaw) {
      ctx.globalAlpha = 0.18;
      ctx.stroke(new Path2D(pathOf(plot, x, raw, true)));
    }
    ctx.globalAlpha = run.isBest ? 1 : lines.length > 100 ? 0.55 : 0.9;
    ctx.stroke(new Path2D(pathOf(plot, x, y, true)));
    if (plot.scales.y!.distr === 3 && y.at(-1)! <= 0) continue;
    const [left, top, r] = [plot.valToPos(x.at(-1)!, "x", true), plot.valToPos(y.at(-1)!, "y", true), 3.5 * px];
    if (run.stoppedEarly) {
      ctx.stroke(new Path2D(`M${left - r} ${top - r}l${2 * r} ${2 * r}m0 ${-2 * r}l${-2 * r} ${2 * r}`));
    } else {
      ctx.beginPath();
      ctx.arc(left, top, run.isBest ? 1.3 * r : 0.7 * r, 0, 2 * Math.PI);
      ctx.fill();
    }
  }
  ctx.restore();
}

export function nearest(plot: uPlot, lines: Line[], left: number, top: number): Point | undefined {
  let [found, least]: [Point | undefined, number] = [undefined, reachPx];
  const [from, to] = [plot.posToVal(left - reachPx, "x"), plot.posToVal(left + reachPx, "x")];
  for (const line of lines) {
    line.x.forEach((x, at) => {
      if (x < from || x > to) return;
      const far = Math.hypot(plot.valToPos(x, "x") - left, plot.valToPos(line.y[at]!, "y") - top);
      if (far <= least) [found, least] = [{ line, at }, far];
    });
  }
  return found;
}
