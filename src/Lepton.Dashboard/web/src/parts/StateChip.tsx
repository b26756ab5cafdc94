import type { Job, Region, WorkProgress } from "../live/wire";
import { LastHeard } from "./LastHeard";
import { plain } from "./words";

type Look = "good" | "busy" | "wait" | "bad" | "off";

const looks: Record<string, Look> = {
  Succeeded: "good", Ready: "good", Healthy: "good",
  Running: "busy", Active: "busy", Leased: "busy", Starting: "busy", Migrating: "busy", Joining: "busy", Recovering: "busy",
  Pending: "wait", Stopping: "wait", Cancelling: "wait", Suspended: "wait", Preempted: "wait", Suspect: "wait",
  Cordoned: "wait", Draining: "wait", NoNodes: "wait", Evacuated: "wait", NoAgent: "off",
  Failed: "bad", TimedOut: "bad", Rejected: "bad", Unreachable: "bad", Lost: "bad", StoreFailing: "bad",
  Foreign: "wait", Computing: "busy", Held: "busy", Idle: "wait", Free: "off", Broken: "bad", Quarantined: "bad", Degraded: "bad",
  Info: "off", Warning: "wait", Error: "bad", Dead: "off", ShuttingDown: "wait",
  Starts: "good", Waits: "wait", Never: "bad", DiskFull: "bad",
  Cancelled: "off", Proposed: "wait", Done: "good", Replaced: "off", Stalled: "wait",
  Updating: "busy", Failing: "bad", NotReady: "wait", OnHold: "wait", RolledBack: "bad", Current: "good",
  Closed: "wait", Canary: "busy", Ejected: "bad", Missed: "wait", Refused: "bad",
  Copied: "good", Alone: "wait", Unavailable: "bad",
  Wanted: "wait", Launched: "busy", Joined: "good", Ending: "wait", Gone: "off",
  ProviderFailing: "bad", Paused: "bad", OutOfBudget: "wait", Removed: "wait",
};

const drawings: Record<Look, string> = {
  good: "M2.5 6.5 5 9l4.5-6",
  busy: "M3.5 2 10 6l-6.5 4z",
  wait: "M6 1.4a4.6 4.6 0 1 0 .01 0M6 3.6V6l1.7 1.2",
  bad: "M3 3l6 6M9 3 3 9",
  off: "M2.5 6h7",
};

/** These states have a label that differs from their name in the API. */
const labels: Record<string, string> = {
  Pending: "Waiting", Computing: "Busy", Held: "Allocated", Copied: "In two regions", Alone: "In one region only",
  Forwarding: "Forwards to other regions", Foreign: "Other program",
};

/** The state of a job. One of a region that is lost may be over by now: it is not shown as if it went on. */
export function JobState({ job }: { job: Pick<Job, "state" | "lastHeardAt" | "progress" | "waiting" | "hold"> }) {
  const state = job.hold ? "OnHold" : job.waiting ? "Pending" : job.progress?.stalledSince ? "Stalled" : job.state;
  if (!job.lastHeardAt) return <StateChip state={state} />;
  const isOver = ["Succeeded", "Failed", "Cancelled"].includes(job.state);
  return (
    <>
      <StateChip state={isOver ? job.state : "Unreachable"} /> {!isOver && <LastHeard at={job.lastHeardAt} />}
    </>
  );
}

/** A task that early stopping has ended counts as succeeded, but did not run to its end. */
export const stateOf = (task: { state: string; stoppedEarly?: boolean; progress?: WorkProgress }) =>
  task.stoppedEarly ? "StoppedEarly" : task.progress?.stalledSince ? "Stalled" : task.state;

export const TaskState = ({ task }: { task: Parameters<typeof stateOf>[0] }) => <StateChip state={stateOf(task)} />;

/** A state in a word, a sign and a colour: never by colour alone. */
export function StateChip({ state, note }: { state: string; note?: string }) {
  const look = looks[state] ?? "off";
  return (
    <span className={`chip ${look}`}>
      <svg viewBox="0 0 12 12" aria-hidden="true">
        <path d={drawings[look]} />
      </svg>
      {labels[state] ?? plain(state)}
      {note && ` ${note}`}
    </span>
  );
}

/** The state of a service. In the API, "Held" also names a device that is allocated. */
export function ServiceChip({ state }: { state: string }) {
  return <StateChip state={state === "Held" ? "OnHold" : state} />;
}

export function RegionChip({ region }: { region: Region }) {
  if (region.isDegraded && region.state !== "StoreFailing") return <StateChip state="Degraded" />;
  if (region.state === "Ready" && region.diskFull) return <StateChip state="DiskFull" />;
  if (region.state === "Ready" && region.quarantinedUntil) return <StateChip state="Quarantined" />;
  return <StateChip state={region.state === "NoNodes" && region.isEvacuated ? "Evacuated" : region.state} />;
}
