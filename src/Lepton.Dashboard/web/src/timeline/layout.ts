import type { Node, Timeline, TimelineJob } from "../live/wire";

/** An attempt or a reservation on a node. Times are in milliseconds. */
export interface Bar {
  job: TimelineJob;
  from: number;
  to: number;
  devices: number;
  /** How the attempt ended, or "Running" or "Reserved". */
  state: string;
}

/** The part of a bar that lies on adjacent lanes of its row. */
export interface Box extends Bar {
  lane: number;
  lanes: number;
  /** How many short attempts of its job it stands for. */
  attempts: number;
}

export interface NodeRow {
  id: string;
  /** Is missing for a node that has left the fleet. */
  node: Node | undefined;
  bars: Bar[];
}

export interface Span {
  from: number;
  now: number;
  to: number;
}

/** A tenth of the picture lies in the future, where reservations are drawn. */
export function spanOf(timeline: Timeline): Span {
  const [asked, now] = [Date.parse(timeline.from), Date.parse(timeline.to)];
  const first = timeline.attempts.reduce((least, one) => Math.min(least, Date.parse(one.startedAt)), now - 60_000);
  const from = Math.max(asked, first);
  return { from, now, to: now + (now - from) / 9 };
}

export const regionOf = (node: string) => node.slice(0, node.indexOf("/"));

/** One row for each node that exists or has run something, in the order of their names. */
export function rowsOf(timeline: Timeline, span: Span, nodes: Node[]): NodeRow[] {
  const jobs = new Map(timeline.jobs.map((job) => [job.id, job]));
  const rows = new Map<string, NodeRow>(nodes.map((node) => [node.id, { id: node.id, node, bars: [] }]));
  const add = (id: string, bar: Bar) => {
    if (!rows.has(id)) rows.set(id, { id, node: undefined, bars: [] });
    rows.get(id)!.bars.push(bar);
  };
  for (const { job, node, devices, startedAt, endedAt, end } of timeline.attempts) {
    const [from, to] = [Math.max(span.from, Date.parse(startedAt)), endedAt ? Date.parse(endedAt) : span.now];
    add(node, { job: jobs.get(job)!, from, to, devices, state: end ?? "Running" });
  }
  for (const { job, node, devices } of timeline.reservations) {
    add(node, { job: jobs.get(job)!, from: span.now, to: span.to, devices, state: "Reserved" });
  }
  const { compare } = new Intl.Collator("en", { numeric: true });
  return [...rows.values()].sort((a, b) => compare(a.id, b.id));
}

/** Each bar takes a lane for each of its devices, and at least one. Bars narrower than `leastMs` are joined. */
export function boxesOf(row: NodeRow, leastMs: number): { boxes: Box[]; lanes: number } {
  const boxes: Box[] = [];
  const lastIn: Box[] = [];
  for (const bar of row.bars.toSorted((a, b) => a.from - b.from || b.devices - a.devices)) {
    const free: number[] = [];
    for (let lane = 0; free.length < Math.max(1, Math.ceil(bar.devices)); lane++) {
      if ((lastIn[lane]?.to ?? 0) <= bar.from) free.push(lane);
    }
    for (const [lane, lanes] of adjacent(free)) {
      const before = lastIn[lane];
      const joins = before?.lane === lane && before.lanes === lanes && before.job === bar.job
        && before.state === bar.state && bar.to - before.to < leastMs;
      const box = joins ? before : { ...bar, lane, lanes, attempts: 0 };
      [box.to, box.attempts] = [bar.to, box.attempts + 1];
      if (!joins) boxes.push(box);
      for (let at = lane; at < lane + lanes; at++) lastIn[at] = box;
    }
  }
  return { boxes, lanes: Math.max(1, lastIn.length, row.node?.devices.length ?? 0) };
}

/** Turns ascending numbers into runs, each with its first number and its length. */
function adjacent(numbers: number[]): [number, number][] {
  const runs: [number, number][] = [];
  for (const number of numbers) {
    const last = runs.at(-1);
    if (last && last[0] + last[1] === number) last[1]++;
    else runs.push([number, 1]);
  }
  return runs;
}

/** The devices that each queue holds on these nodes, as means over equal steps up to now. */
export function usageOf(rows: NodeRow[], span: Span, steps: number): Map<string, number[]> {
  const usage = new Map<string, number[]>();
  const stepOf = (at: number) => ((at - span.from) / (span.now - span.from)) * steps;
  for (const bar of rows.flatMap((row) => row.bars)) {
    if (bar.state === "Reserved" || bar.devices === 0) continue;
    if (!usage.has(bar.job.queue)) usage.set(bar.job.queue, new Array<number>(steps).fill(0));
    const [held, from, to] = [usage.get(bar.job.queue)!, stepOf(bar.from), Math.min(steps, stepOf(bar.to))];
    for (let step = Math.floor(from); step < to; step++) {
      held[step]! += bar.devices * (Math.min(step + 1, to) - Math.max(step, from));
    }
  }
  return usage;
}
