import { type ReactNode, useState } from "react";
import { Dialog } from "../frame/Dialog";
import { AskError, tell } from "../live/ask";
import { Command } from "./Command";
import { Trouble } from "./Notice";
import { count, many } from "./words";

const atATime = 6;

/** A change that somebody confirms first, with the command line that does the same. It may be the same change of many things. */
export function Confirm({
  word,
  question,
  line,
  method,
  url,
  done,
  isGrave,
  body,
  children,
  isInvalid,
}: {
  word: string;
  question: string;
  line: string;
  method: "POST" | "DELETE";
  url: string | string[];
  /** Hears the last answer. */
  done: (answer: unknown) => void;
  isGrave?: boolean;
  body?: object;
  /** The dialog shows these fields below its question. */
  children?: ReactNode;
  isInvalid?: boolean;
}) {
  const [isOpen, setOpen] = useState(false);
  const [told, setTold] = useState<number>();
  const [errors, setErrors] = useState<AskError[]>([]);
  const urls = typeof url === "string" ? [url] : url;

  const act = async () => {
    setTold(0);
    setErrors([]);
    const refused: AskError[] = [];
    let answer: unknown;
    const rest = urls.values();
    const work = async () => {
      for (const one of rest) {
        try {
          answer = await tell(method, one, body);
        } catch (error) {
          if (!(error instanceof AskError)) throw error;
          refused.push(error);
        }
        setTold((n = 0) => n + 1);
      }
    };
    await Promise.all(Array.from({ length: Math.min(atATime, urls.length) }, work));
    setTold(undefined);
    setErrors(refused);
    if (refused.length === 0) setOpen(false);
    if (refused.length < urls.length) done(answer);
  };

  return (
    <>
      <button type="button" className={isGrave ? "grave" : undefined} onClick={() => setOpen(true)}>
        {word} …
      </button>
      {isOpen && (
        <Dialog title={word} onClose={() => setOpen(false)}>
          <p>{question}</p>
          {children}
          <Command line={line} />
          {errors.length > 1 && <p>{many(errors.length, "change was", "changes were")} refused. The first:</p>}
          {errors[0] && <Trouble error={errors[0]} />}
          <div className="answers">
            {told !== undefined && urls.length > 1 && (
              <span role="status">
                {count(told)} of {count(urls.length)}
              </span>
            )}
            <button type="button" onClick={() => setOpen(false)}>
              Close
            </button>
            <button
              type="button"
              className={isGrave ? "grave" : "main"}
              disabled={told !== undefined || isInvalid}
              onClick={() => void act()}
            >
              {word}
            </button>
          </div>
        </Dialog>
      )}
    </>
  );
}
