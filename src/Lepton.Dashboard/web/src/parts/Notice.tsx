import type { ReactNode } from "react";
import type { AskError } from "../live/ask";
import type { Live } from "../live/useLive";
import type { Missing as MissingRegion } from "../live/wire";
import { LastHeard } from "./LastHeard";
import { Prose } from "./Prose";
import { sentence } from "./words";

/** What stands where there is no data: loading, refused, gone and away are four different things. */
export function Notice({ live, what }: { live: Pick<Live<unknown>, "data" | "error">; what: string }) {
  if (live.error) return <Trouble error={live.error} />;
  if (live.data === undefined) {
    return (
      <div className="skeleton" role="status">
        Loading {what} …
      </div>
    );
  }
  return null;
}

export function Trouble({ error }: { error: AskError }) {
  return (
    <div className="notice bad" role="alert">
      <strong>{error.problem.title}.</strong> <Prose text={error.problem.detail} />{" "}
      <Prose text={error.problem.hint} />
    </div>
  );
}

export function Empty({ children }: { children: ReactNode }) {
  return <div className="empty">{children}</div>;
}

/** A list of a whole fleet says whose part is missing, and how old is what stands in its place. */
export function Missing({ of, isShort }: { of: MissingRegion[] | undefined; isShort?: boolean }) {
  if (!of?.length) return null;
  if (isShort) return <p className="muted">Without {of.map((m) => m.region).join(" and ")}.</p>;
  return (
    <div className="notice wait" role="status">
      <strong>This list is incomplete.</strong>{" "}
      {of.map((m) => (
        <span key={m.region}>
          <Prose text={sentence(m.why)} />{" "}
          {m.lastHeardAt && (
            <>
              {m.region} was <LastHeard at={m.lastHeardAt} />.{" "}
            </>
          )}
        </span>
      ))}
    </div>
  );
}
