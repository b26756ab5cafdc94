import { useEffect, useState } from "react";
import { AskError, send, taskUrl } from "./ask";
import { isPaused } from "./pulse";

export interface Log {
  text: string;
  /** The attempt it is of; 0 = none yet. */
  attempt: number;
  isComplete: boolean;
  isCut: boolean;
  /** The region that has the whole log and does not answer: this is a copy of its end. */
  copyOf?: string | undefined;
  lastHeardAt?: string | undefined;
  error?: AskError | undefined;
}

const firstLines = 1000;
const mostCharacters = 2_000_000;
const pageBytes = 1024 * 1024;
const everyMs = 1000;

/** The end of a task's log, and what is written since, by byte offsets: a page of it is asked for once, and nothing while nobody looks. */
export function useLog(task: string, attempt: number | undefined): Log | undefined {
  const [log, setLog] = useState<Log>();
  useEffect(() => {
    setLog(undefined);
    const stop = new AbortController();
    let decoder = new TextDecoder();
    let [offset, of, text, isCut] = [-1, 0, "", false];
    let timer = 0;
    let hasSkipped = false;

    const look = async () => {
      if (document.hidden || isPaused()) {
        timer = window.setTimeout(look, everyMs);
        return;
      }
      let isComplete = false;
      try {
        const where = `${offset < 0 ? `tail=${firstLines}` : `offset=${offset}`}&limit=${pageBytes}`;
        const which = attempt ?? (of || undefined);
        const response = await send(`${taskUrl(task)}/logs?${where}${which ? `&attempt=${which}` : ""}`, { signal: stop.signal });
        const number = (name: string) => Number(response.headers.get(`Lepton-Log-${name}`) ?? 0);
        const body = new Uint8Array(await response.arrayBuffer());
        const newest = number("Newest-Attempt");
        if (offset < 0) isCut = number("Offset") > 0;
        of = number("Attempt");
        offset = Math.max(offset, number("Offset")) + body.length;
        if (hasSkipped) [text, isCut, decoder] = ["", true, new TextDecoder()];
        // A log can have gigabytes, of which only the end is shown.
        hasSkipped = number("Length") - offset > mostCharacters;
        if (hasSkipped) offset = number("Length") - pageBytes;
        text += decoder.decode(body, { stream: true });
        if (text.length > mostCharacters) {
          text = text.slice(text.indexOf("\n", text.length - mostCharacters) + 1);
          isCut = true;
        }
        isComplete = response.headers.get("Lepton-Log-Complete") === "true" && body.length === 0;
        if (isComplete && attempt === undefined && newest > of) {
          // The next run of the task has begun: its log follows.
          [offset, of, text, isCut, isComplete, decoder] = [-1, newest, "", false, false, new TextDecoder()];
        }
        const copyOf = response.headers.get("Lepton-Log-Copy-Of") ?? undefined;
        const lastHeardAt = response.headers.get("Lepton-Log-Last-Heard-At") ?? undefined;
        setLog({ text, attempt: of, isComplete, isCut, copyOf, lastHeardAt });
      } catch (error) {
        if (stop.signal.aborted) return;
        if (!(error instanceof AskError)) throw error;
        setLog((old) => ({ text, attempt: of, isComplete: false, isCut, ...old, error }));
      }
      if (!isComplete && !stop.signal.aborted) timer = window.setTimeout(look, everyMs);
    };

    void look();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [task, attempt]);
  return log;
}
