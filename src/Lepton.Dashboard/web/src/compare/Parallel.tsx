import { type PointerEvent, useLayoutEffect, useRef, useState } from "react";
import { go } from "../frame/address";
import { many } from "../parts/words";
import { type Axis, passes } from "./axes";
import { hovering, useHovered } from "./hover";
import { parametersOf, type Run } from "./runs";
import type { Brush } from "./settings";

const [height, top, bottom, side] = [300, 34, 284, 56];
const leastGap = 90;
/** A brush reaches a little beyond the ends, so that it can hold the outermost values. */
const slack = 0.03;

const yOf = (place: number) => bottom - place * (bottom - top);
const within = (place: number) => Math.min(1 + slack, Math.max(-slack, place));

interface Props {
  runs: Run[];
  axes: Axis[];
  isHighestBest: boolean;
  brushes: Brush[];
  brush: (brushes: Brush[]) => void;
}

/** Each task is a line through its parameters to its result. Dragging along an axis keeps the tasks in that range. */
export function Parallel({ runs, axes, isHighestBest, brushes, brush }: Props) {
  const box = useRef<HTMLDivElement>(null);
  const [room, setRoom] = useState(0);
  useLayoutEffect(() => {
    const place = box.current!;
    const size = new ResizeObserver(() => setRoom(place.clientWidth));
    size.observe(place);
    return () => size.disconnect();
  }, []);
  const gap = Math.max(leastGap, (room - 2 * side) / (axes.length - 1));
  const result = axes.at(-1)!;
  const look = runs.length > 100 ? "parallel crowded" : "parallel";

  const pathOf = (run: Run) => {
    let [path, before]: [string, number | undefined] = ["", undefined];
    axes.forEach((axis, at) => {
      const value = axis.valueOf(run);
      const [x, y] = [side + at * gap, value === undefined ? undefined : yOf(axis.place(value))];
      const bend = x - gap / 2;
      if (y !== undefined) path += before === undefined ? `M${x} ${y}` : `C${bend} ${before} ${bend} ${y} ${x} ${y}`;
      before = y;
    });
    return path;
  };
  const colourOf = (run: Run) => {
    const value = result.valueOf(run);
    if (run.isBest || value === undefined) return run.isBest ? "var(--text)" : "var(--muted)";
    const good = isHighestBest ? result.place(value) : 1 - result.place(value);
    return `hsl(${Math.round(385 - 175 * good)} 75% 52%)`;
  };
  return (
    <div ref={box} className={look} tabIndex={0} role="group" aria-label="Axes">
      <svg width={2 * side + gap * (axes.length - 1)} height={height} role="img" aria-label={many(runs.length, "line")}>
        {runs.toReversed().map((run) => (
          <path
            key={run.id}
            d={pathOf(run)}
            stroke={colourOf(run)}
            className={!passes(run, axes, brushes) ? "out" : run.isBest ? "best" : run.stoppedEarly ? "stopped" : ""}
            onClick={() => go(`/tasks/${run.id}`)}
            {...hovering(run.id)}
          >
            <title>{`${run.label}  ${parametersOf(run)}`}</title>
          </path>
        ))}
        <Lit runs={runs} pathOf={pathOf} />
        {axes.map((axis, at) => (
          <Upright
            key={axis.key}
            axis={axis}
            x={side + at * gap}
            range={brushes.find((one) => one.axis === axis.key)}
            change={(next) => brush([...brushes.filter((one) => one.axis !== axis.key), ...next])}
          />
        ))}
      </svg>
    </div>
  );
}

function Lit({ runs, pathOf }: { runs: Run[]; pathOf: (run: Run) => string }) {
  const hovered = useHovered();
  const run = runs.find(({ id }) => id === hovered);
  return run && <path className="hovered" d={pathOf(run)} />;
}

function Upright(props: { axis: Axis; x: number; range: Brush | undefined; change: (next: Brush[]) => void }) {
  const { axis, x, range, change } = props;
  const [drag, setDrag] = useState<[number, number]>();
  const placeOf = (event: PointerEvent<SVGElement>) => {
    const y = event.clientY - event.currentTarget.ownerSVGElement!.getBoundingClientRect().top;
    return within((bottom - y) / (bottom - top));
  };
  const end = () => {
    if (!drag) return;
    const [from, to] = [Math.min(...drag), Math.max(...drag)];
    setDrag(undefined);
    change(to - from < 0.01 ? [] : [{ axis: axis.key, from: axis.valueAt(from), to: axis.valueAt(to) }]);
  };
  const marked = drag ?? (range && [range.from, range.to].map((value) => within(axis.place(value) || 0)));
  const ends = marked?.map(yOf).sort((a, b) => a - b);
  return (
    <g transform={`translate(${x})`}>
      <text className="name" y={14}>
        {axis.name.length > 16 ? `…${axis.name.slice(-15)}` : axis.name}
      </text>
      <line y1={top} y2={bottom} />
      {ends && <rect className="range" x={-7} width={14} y={ends[0]} height={ends[1]! - ends[0]!} />}
      {axis.ticks.map((value) => (
        <text key={value} x={-8} y={yOf(axis.place(value)) + 4}>
          {axis.text(value)}
        </text>
      ))}
      <rect
        className="grip"
        x={-12}
        width={24}
        y={top - 12}
        height={bottom - top + 24}
        onPointerDown={(event) => {
          event.currentTarget.setPointerCapture(event.pointerId);
          setDrag([placeOf(event), placeOf(event)]);
        }}
        onPointerMove={(event) => drag && setDrag([drag[0], placeOf(event)])}
        onPointerUp={end}
      >
        <title>{axis.name}</title>
      </rect>
    </g>
  );
}
