import type { Task } from "../live/wire";
import { plain, taskName } from "./words";

type Named = Pick<Task, "name" | "nameInJob">;

/** The name of a task with that of its job: sweep/train/1. */
export const wholeName = ({ name, nameInJob }: Named) =>
  nameInJob ? `${name.split("/")[0]}/${nameInJob}` : taskName(name);

/** The node that has the task or had it at its end. A pending task names only that of an earlier attempt. */
export const nodeOf = (task: Pick<Task, "state" | "node">) => (task.state === "Pending" ? undefined : task.node);

/** The metrics of a task that ended as NaN or Infinity, each with its value. */
export const nonFinite = (task: Pick<Task, "nonFiniteMetrics">) =>
  Object.entries(task.nonFiniteMetrics ?? {}).map(([name, value]) => `${name} ${value}`);

const setUpEnds: Record<string, string> = { SetUp: "Set-up done", SetupFailed: "Set-up failed" };

/** An attempt with such an end built an environment or fetched inputs, and did not run its command. */
export const isSetUp = (end: string | undefined) => end !== undefined && end in setUpEnds;

export const endOf = (end: string) => setUpEnds[end] ?? plain(end);
