import type { Service } from "../live/wire";
import { Panel } from "../parts/Card";
import { Command } from "../parts/Command";
import { Empty } from "../parts/Notice";
import { StateChip } from "../parts/StateChip";
import { clock } from "../parts/words";
import { RollBack } from "./Actions";
import { commandOf } from "./names";

interface Props {
  service: Service;
  mayChange: boolean;
  done: () => void;
}

/** Lists the revisions, newest first. Each unfolds to its spec. */
export function Revisions({ service, mayChange, done }: Props) {
  const { revisions = [] } = service;
  return (
    <Panel title="Revisions" extra={<Command line={commandOf(service, "history")} />}>
      {revisions.length === 0 && <Empty>No region that answers has a revision of this service.</Empty>}
      {revisions.map(({ number, createdAt, createdBy, isRestart, failure, spec }) => (
        <details key={number} className="revision" open={number === service.revision}>
          <summary>
            <strong>Revision {number}</strong> {number === service.revision && <StateChip state="Current" />}{" "}
            {failure && <StateChip state="RolledBack" />}{" "}
            <small>
              {isRestart ? "restarted" : "submitted"} by {createdBy}, {clock(createdAt)}
            </small>
          </summary>
          {failure && <p className="refusal">{failure}</p>}
          <pre className="text" tabIndex={0} aria-label={`Spec of revision ${number}`}>
            {spec}
          </pre>
          {mayChange && number !== service.revision && (
            <RollBack word={`Go to revision ${number}`} service={service} to={number} done={done} />
          )}
        </details>
      ))}
    </Panel>
  );
}
