import type { MetricSeries } from "../live/wire";

/** One metric of one task, with its attempts joined. Min and max count the points that thinning left out too. */
export interface Curve {
  steps: number[];
  /** Seconds since the first point. */
  seconds: number[];
  values: number[];
  min: number;
  max: number;
}

export type Curves = Map<string, Curve>;

/** An attempt that resumes at a step replaces what earlier attempts reported from that step on. */
export function curvesOf(series: MetricSeries[]): Curves {
  const curves: Curves = new Map();
  const began = Math.min(...series.map((one) => one.times[0] ?? Infinity));
  for (const one of series) {
    const earlier = curves.get(one.name);
    const replaced = earlier?.steps.findIndex((step) => step >= one.steps[0]!) ?? 0;
    const kept = (all: number[] | undefined) => (replaced < 0 ? all : all?.slice(0, replaced)) ?? [];
    const values = kept(earlier?.values);
    const extremes = earlier && replaced < 0 ? [earlier.min, earlier.max] : values;
    curves.set(one.name, {
      steps: [...kept(earlier?.steps), ...one.steps],
      seconds: [...kept(earlier?.seconds), ...one.times.map((at) => at - began)],
      values: [...values, ...one.values],
      min: Math.min(one.min, ...extremes),
      max: Math.max(one.max, ...extremes),
    });
  }
  return curves;
}

/** An exponential moving average, corrected so that its start is not pulled towards zero. */
export function smoothed(values: number[], weight: number): number[] {
  if (weight === 0) return values;
  let sum = 0;
  return values.map((value, at) => {
    sum = sum * weight + value * (1 - weight);
    return sum / (1 - weight ** (at + 1));
  });
}
