import { useLayoutEffect, useRef, useState } from "react";
import { useLog } from "../live/useLog";
import { Panel } from "./Card";
import { Command } from "./Command";
import { LastHeard } from "./LastHeard";
import { Trouble } from "./Notice";
import { count } from "./words";

/** A progress bar redraws its line after a carriage return. A search still finds the earlier drawings. */
const lastDrawing = (line: string) => line.slice(line.trimEnd().lastIndexOf("\r") + 1);

/** A task's log as it is written. It follows the end until somebody scrolls up. */
export function LogView({ task, attempts }: { task: string; attempts: number }) {
  const [attempt, setAttempt] = useState<number>();
  const [find, setFind] = useState("");
  const [wraps, setWraps] = useState(true);
  const [follows, setFollows] = useState(true);
  const log = useLog(task, attempt);
  const box = useRef<HTMLPreElement>(null);
  const lines = find ? (log?.text ?? "").split("\n").filter((line) => line.toLowerCase().includes(find.toLowerCase())) : undefined;
  const text = lines?.join("\n") ?? log?.text.split("\n").map(lastDrawing).join("\n");

  useLayoutEffect(() => {
    if (follows && box.current) box.current.scrollTop = box.current.scrollHeight;
  }, [text, follows]);

  return (
    <Panel title="Log" extra={<Command line={`lepton logs -f ${task}${attempt ? ` --attempt ${attempt}` : ""}`} />}>
      <div className="filters">
        {attempts > 1 && (
          <label>
            Attempt
            <select value={attempt ?? ""} onChange={(event) => setAttempt(event.target.value ? Number(event.target.value) : undefined)}>
              <option value="">newest</option>
              {Array.from({ length: attempts }, (_, i) => attempts - i).map((n) => (
                <option key={n}>{n}</option>
              ))}
            </select>
          </label>
        )}
        <label>
          Find
          <input data-filter value={find} onChange={(event) => setFind(event.target.value)} />
        </label>
        <label className="tick">
          <input type="checkbox" checked={wraps} onChange={() => setWraps(!wraps)} /> Wrap lines
        </label>
        <label className="tick">
          <input type="checkbox" checked={follows} onChange={() => setFollows(!follows)} /> Follow
        </label>
        <span className="muted">
          {lines && `${count(lines.length)} lines. `}
          {log?.isCut && "Showing the end of the log. "}
          {log?.isComplete ? "Complete." : log && !log.error ? "Live." : ""}
        </span>
      </div>
      {log?.error && <Trouble error={log.error} />}
      {log?.copyOf && (
        <div className="notice wait" role="status">
          The full log is in {log.copyOf}, which does not answer: <LastHeard at={log.lastHeardAt} />. This is a copy of
          its end.
        </div>
      )}
      <pre
        ref={box}
        className={wraps ? "text log" : "text log long"}
        tabIndex={0}
        aria-label="Log"
        onScroll={({ currentTarget: pre }) => setFollows(pre.scrollHeight - pre.scrollTop - pre.clientHeight < 24)}
      >
        {text || (log ? <span className="muted">{find ? "No line matches." : "No output yet."}</span> : <span className="muted">Loading the log …</span>)}
      </pre>
    </Panel>
  );
}
