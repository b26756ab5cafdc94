import type { Attempt, TaskDetail } from "../live/wire";
import { endOf, isSetUp } from "./taskWords";
import { duration, since } from "./words";

/** Room for names on the left; curves below with the same room lie on the same axis. */
export const laneLeft = 152;

interface Part {
  from: number;
  to: number;
  look: "waits" | "prepares" | "runs" | "failed";
}

interface Lane {
  name: string;
  parts: Part[];
  note: string;
  /** The same where there is little room. */
  short: string;
}

/** About how much of a lane a text takes, in percent. */
const widthOf = (text: string) => text.length * 1.2 + 2;

const time = (at: string) => new Date(at).getTime();

/** From submit to end, or until now. */
export const lifeOf = (task: TaskDetail, now: number): readonly [number, number] => [
  time(task.submittedAt),
  task.endedAt ? time(task.endedAt) : now,
];

/** A task's waits and runs on one axis of time, each run with its region. */
export function Timeline({ task, now }: { task: TaskDetail; now: number }) {
  const [first, end] = lifeOf(task, now);
  const all = Math.max(1, end - first);
  const at = (moment: number) => ((moment - first) / all) * 100;
  return (
    <>
      <ol className="timeline" aria-label={`Timeline of ${since(task.submittedAt, end)}`}>
        {lanesOf(task, end).map((lane, index) => {
          const [from, to] = [at(lane.parts[0]!.from), at(lane.parts.at(-1)!.to)];
          // Beside the bar where it has room, in few words if it must; else in the bar.
          const room = Math.max(100 - to, from);
          const note = [lane.note, lane.short].find((text) => widthOf(text) <= room);
          const place =
            note === undefined
              ? { right: `${Math.max(0, 100 - to)}%` }
              : 100 - to >= from
                ? { left: `${to}%` }
                : { right: `${100 - from}%` };
          return (
            <li key={index}>
              <span title={lane.name}>{lane.name}</span>
              <span className="lane">
                {lane.parts.map((part) => (
                  <i
                    key={part.look}
                    className={part.look}
                    style={{
                      left: `${at(part.from)}%`,
                      width: `${Math.min(Math.max(0.3, at(part.to) - at(part.from)), 100 - at(part.from))}%`,
                    }}
                  />
                ))}
                <small style={place} className={note === undefined ? "inside" : undefined}>
                  {note ?? lane.note}
                </small>
              </span>
            </li>
          );
        })}
      </ol>
      <div className="times" aria-hidden="true">
        {ticks(first, end).map((moment) => (
          <small key={moment} style={{ left: `${at(moment)}%` }}>
            {new Date(moment).toLocaleTimeString("en-GB")}
          </small>
        ))}
      </div>
    </>
  );
}

function lanesOf(task: TaskDetail, end: number): Lane[] {
  const lanes: Lane[] = [];
  const wait = (name: string, from: number, to: number) =>
    lanes.push({ name, parts: [{ from, to, look: "waits" }], note: duration(to - from), short: duration(to - from) });
  let waitsSince = time(task.submittedAt);
  for (const run of task.attempts) {
    const leased = time(run.leasedAt);
    wait(lanes.length === 0 ? "Waited" : "Waited again", waitsSince, leased);
    lanes.push(laneOf(run, leased, end));
    waitsSince = run.endedAt ? time(run.endedAt) : run.end ? leased : end;
  }
  if (!task.endedAt && task.state === "Pending") wait("Waiting", waitsSince, end);
  return lanes;
}

/** Getting ready and running are one bar in two colours. */
function laneOf(run: Attempt, leased: number, end: number): Lane {
  const over = run.endedAt ? time(run.endedAt) : run.end ? leased : end;
  const started = run.startedAt ? time(run.startedAt) : over;
  if (!run.startedAt && !run.node) {
    const parts: Part[] = [{ from: leased, to: over, look: "waits" }];
    const took = duration(over - leased);
    return { name: `In ${run.region}`, parts, note: `${took} in its queue`, short: took };
  }
  const hasFailed = run.end !== undefined && !["Completed", "SetUp", "StoppedEarly"].includes(run.end);
  const prepared = started - leased > 1000 ? `${duration(started - leased)} to start, ` : "";
  const ran = `${duration(over - started)} on ${run.node?.slice(run.node.indexOf("/") + 1) ?? run.region}`;
  const ended = run.end === "ExitNonZero" ? "failed" : endOf(run.end ?? "").toLowerCase();
  const how = run.end === undefined || run.end === "Completed" ? "" : `, ${ended}`;
  return {
    name: `${isSetUp(run.end) ? "Set-up" : `Attempt ${run.number}`} ${run.region}`,
    parts: [
      { from: leased, to: started, look: "prepares" },
      { from: started, to: over, look: hasFailed ? "failed" : "runs" },
    ],
    note: `${prepared}${ran}${how}`,
    short: `${ran}${how}`,
  };
}

const steps = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 10800, 21600, 43200, 86400].map(
  (s) => s * 1000,
);
const mostTicks = 7;

/** Round moments between two others. */
export function ticks(from: number, to: number): number[] {
  const step =
    steps.find((s) => (to - from) / s <= mostTicks) ??
    Math.ceil((to - from) / mostTicks / steps.at(-1)!) * steps.at(-1)!;
  const first = Math.ceil(from / step) * step;
  return Array.from({ length: Math.max(0, Math.floor((to - first) / step) + 1) }, (_, index) => first + index * step);
}
