import { useEffect, useRef } from "react";
import uPlot from "uplot";
import { keepDrawn, themeNow } from "./plots";

export interface Dot {
  x: number;
  y: number;
  /** Drawn hollow. */
  isFar?: boolean;
}

interface Props {
  name: string;
  dots: Dot[];
  /** `at`: the only values that the axis names. */
  x: { name: string; text: (value: number) => string; isLog?: boolean; at?: number[] };
  y: { name: string; text: (value: number) => string; isLog?: boolean; at?: number[] };
  /** Draws where both axes say the same. */
  hasDiagonal?: boolean;
  height?: number;
}

/** One dot for each pair of values. */
export function Dots(props: Props) {
  const { name, dots, height = 300 } = props;
  const box = useRef<HTMLDivElement>(null);
  const now = useRef(props);
  now.current = props;
  const shape = `${props.x.name}\n${props.y.name}\n${dots.length}\n${dots.map((d) => `${d.x} ${d.y} ${d.isFar}`).join()}`;

  useEffect(() => {
    const place = box.current!;
    const { x, y, hasDiagonal } = now.current;
    return keepDrawn(place, height, () => {
      const { colour, axis: plain } = themeNow();
      const sorted = now.current.dots.toSorted((a, b) => a.x - b.x);
      const axis = { ...plain, labelFont: plain.font, labelSize: 16, gap: 2 };
      const text = (of: Props["x"] | Props["y"]) => (_: uPlot, at: (number | null)[]) =>
        at.map((value) => (value === null ? "" : of.text(value)));
      const dotted = (isFar: boolean) => ({
        label: isFar ? "far off" : name,
        stroke: colour(isFar ? "--line-2" : "--line-1"),
        paths: () => null,
        points: {
          show: true,
          size: 6,
          width: 1.5,
          ...(isFar ? { fill: colour("--panel") } : { fill: colour("--line-1") }),
        },
      });
      return new uPlot(
        {
          width: place.clientWidth,
          height,
          legend: { show: false },
          cursor: { show: false },
          scales: {
            x: {
              time: false,
              distr: x.isLog ? 3 : 1,
              ...around(
                sorted.map((d) => d.x),
                x.isLog,
              ),
            },
            y: {
              distr: y.isLog ? 3 : 1,
              ...around(
                sorted.map((d) => d.y),
                y.isLog,
              ),
            },
          },
          axes: [
            { ...axis, size: 22, label: x.name, values: text(x), space: 70, ...splits(x.at) },
            { ...axis, label: y.name, size: 56, values: text(y), ...splits(y.at) },
          ],
          series: [
            { label: x.name },
            dotted(false),
            dotted(true),
            {
              label: "as predicted",
              stroke: colour("--muted"),
              width: 1,
              dash: [5, 5],
              points: { show: false },
              show: hasDiagonal ?? false,
            },
          ],
        },
        [
          sorted.map((d) => d.x),
          sorted.map((d) => (d.isFar ? null : d.y)),
          sorted.map((d) => (d.isFar ? d.y : null)),
          sorted.map((d) => (hasDiagonal ? d.x : null)),
        ],
        place,
      );
    });
  }, [shape, height]);

  return (
    <div ref={box} role="img" aria-label={`${name}: ${dots.length} dots, ${props.y.name} against ${props.x.name}`} />
  );
}

/** An axis that names these values, as far as they are in sight. */
const splits = (at: number[] | undefined): uPlot.Axis =>
  at
    ? {
        splits: (_, __, from, to) => {
          let found = at.filter((value) => value >= from && value <= to);
          while (found.length > mostNames) found = found.filter((_, index) => index % 2 === 0);
          return found;
        },
        filter: (_, found) => found,
      }
    : {};

const mostNames = 8;

/** Some room around the outermost dots. */
function around(values: number[], isLog = false): uPlot.Scale {
  if (values.length === 0) return { range: [isLog ? 1 : 0, 10] };
  const [least, most] = [Math.min(...values), Math.max(...values)];
  if (isLog) return { range: [least / 1.5, most * 1.5] };
  const rest = (most - least || Math.abs(most) || 1) * 0.08;
  return { range: [least - rest, most + rest] };
}
