import { useState } from "react";
import { go } from "../frame/address";
import { api, query } from "../live/ask";
import type { Accepted, Goodput, JobDetail } from "../live/wire";
import { Choices } from "../parts/Choices";
import { Confirm } from "../parts/Confirm";
import { hasSucceeded } from "../parts/MapProgress";
import { clock, many } from "../parts/words";

const starts = [
  ["resume", "Resume from checkpoints"],
  ["from-scratch", "Begin anew"],
] as const;

interface Props {
  job: JobDetail;
  goodput: Goodput | undefined;
}

/** Offers a new job of the same spec. If only some tasks have succeeded, it also offers to run the others alone. */
export function Retry(props: Props) {
  const { groups } = props.job;
  const isPartial =
    groups.some((g) => (g.map ? g.map.succeeded + g.map.failed : g.succeeded) > 0) &&
    groups.some((g) => (g.map ? !hasSucceeded(g.map) : g.failed + g.cancelled > 0));
  return (
    <>
      {isPartial && <RetryButton {...props} isOnlyFailed />}
      <RetryButton {...props} isOnlyFailed={false} />
    </>
  );
}

function RetryButton({ job, goodput, isOnlyFailed }: Props & { isOnlyFailed: boolean }) {
  const [chosen, choose] = useState<string>();
  const saves = Boolean(goodput?.checkpointAt ?? goodput?.advice);
  const start = chosen ?? (isOnlyFailed || (saves && job.state !== "Succeeded") ? "resume" : "from-scratch");
  const resumes = start === "resume";
  const isExplicit = saves || resumes !== isOnlyFailed;
  const options = { failed: isOnlyFailed ? "true" : undefined, resume: String(resumes) };
  const maps = job.groups.flatMap((group) => group.map ?? []);
  const what = maps.every(hasSucceeded) ? "tasks" : "items";
  const isOnlyMaps = maps.length === job.groups.length;
  return (
    <Confirm
      word={isOnlyFailed ? `Retry failed ${what}` : goodput?.runs === 1 && !maps.length ? "Retry" : "Retry all"}
      question={
        isOnlyFailed
          ? `A new job runs the ${what} that did not succeed and reuses the outputs of the others.`
          : `A new job runs ${isOnlyMaps ? "all items" : many(job.tasks, "task")} again.`
      }
      line={`lepton retry ${job.id}${isOnlyFailed ? " --failed" : ""}${isExplicit ? ` --${start}` : ""}`}
      method="POST"
      url={`${api}/jobs/${job.id}:retry${query(options)}`}
      done={(answer) => go(`/jobs/${(answer as Accepted).job}`)}
    >
      {!isOnlyMaps && (
        <>
          <Choices name="Start" values={starts} value={start} change={choose} />
          <p>
            {resumes
              ? "A task resumes from its checkpoint, if it has one."
              : "Each task begins anew."}
            {goodput?.checkpointAt && ` The newest checkpoint is from ${clock(goodput.checkpointAt)}.`}
          </p>
        </>
      )}
    </Confirm>
  );
}
