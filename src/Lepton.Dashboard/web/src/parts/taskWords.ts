import type { Task } from "../live/wire";
import { taskName } from "./words";

type Named = Pick<Task, "name" | "nameInJob">;

/** The name of a task with that of its job: sweep/train/1. */
export const wholeName = ({ name, nameInJob }: Named) =>
  nameInJob ? `${name.split("/")[0]}/${nameInJob}` : taskName(name);

/** The metrics of a task that ended as NaN or Infinity, each with its value. */
export const nonFinite = (task: Pick<Task, "nonFiniteMetrics">) =>
  Object.entries(task.nonFiniteMetrics ?? {}).map(([name, value]) => `${name} ${value}`);
