import type { Service } from "../live/wire";
import { count, duration, many } from "../parts/words";

export function CanaryNotice({ service: { canary, revision, previousRevision } }: { service: Service }) {
  if (!canary) return null;
  return (
    <div className="notice wait" role="status">
      <strong>
        Revision {revision} is a canary for {canary.percent} % of the requests.
      </strong>{" "}
      It has failed {count(canary.errors)} of {count(canary.requests)}, and revision {previousRevision} has
      failed {count(canary.stableErrors)} of {count(canary.stableRequests)}.{" "}
      {canary.promoteAfterSeconds === undefined
        ? "It waits for you to promote it or roll it back."
        : `It is promoted after ${duration(canary.promoteAfterSeconds * 1000)} ` +
          `and ${many(canary.minRequests, "request")}.`}
    </div>
  );
}
