import type { Queue } from "../live/wire";
import { duration } from "./words";

/** The turns and limits of a queue, below its name. */
export function QueueRules({ of }: { of: Queue }) {
  const rules = [
    of.order === "userTurns" && "users take turns",
    of.maxPriority !== undefined && `max. priority ${of.maxPriority}`,
    of.maxGraceSeconds !== undefined && `max. grace ${duration(of.maxGraceSeconds * 1000)}`,
    of.maxTimeLimitSeconds !== undefined && `max. time limit ${duration(of.maxTimeLimitSeconds * 1000)}`,
    of.allowNonPreemptible === false && "only preemptible work",
  ];
  return rules.map(
    (rule) =>
      rule && (
        <div key={rule} className="muted">
          {rule}
        </div>
      ),
  );
}
