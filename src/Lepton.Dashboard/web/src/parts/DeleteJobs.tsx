import { useEffect, useState } from "react";
import { Dialog } from "../frame/Dialog";
import { api, AskError, query, tell } from "../live/ask";
import type { DeletedJob, DeletionReport } from "../live/wire";
import { Command } from "./Command";
import { Trouble } from "./Notice";
import { quoted } from "./ListPanel";
import { bytes, many } from "./words";

const idsAtATime = 100;
const shownAtMost = 8;

interface Props {
  /** One job, or the filters of a list. */
  of: { job: string } | { state: string; filter: string; user: string };
  done?: () => void;
}

/** Deletes ended jobs or their working files, after a dry run has shown them. */
export function DeleteJobs(props: Props) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" onClick={() => setOpen(true)}>
        {"job" in props.of ? "Delete" : "Delete ended jobs"} …
      </button>
      {isOpen && <Deletion {...props} close={() => setOpen(false)} />}
    </>
  );
}

function Deletion({ of, done, close }: Props & { close: () => void }) {
  const [workingFiles, setWorkingFiles] = useState(false);
  const [days, setDays] = useState("30");
  const [plan, setPlan] = useState<{ asked: string; jobs: DeletedJob[]; missing: string[] }>();
  const [error, setError] = useState<AskError>();
  const [isBusy, setBusy] = useState(false);
  const part = workingFiles ? "true" : undefined;
  const olderThan = "job" in of ? undefined : `${days}d`;
  const asked = query({ ...of, olderThan, workingFiles: part, dryRun: "true" });

  const fail = (problem: unknown) => {
    if (!(problem instanceof AskError)) throw problem;
    setError(problem);
  };

  useEffect(() => {
    let isCurrent = true;
    const read = async () => {
      const found = { asked, jobs: [] as DeletedJob[], missing: [] as string[] };
      for (let cursor: string | undefined = ""; isCurrent && cursor !== undefined; ) {
        const more: string = cursor && `&cursor=${encodeURIComponent(cursor)}`;
        const page: DeletionReport = await tell("POST", `${api}/jobs:delete${asked}${more}`);
        found.jobs.push(...page.items);
        found.missing = [...new Set([...found.missing, ...(page.missing ?? [])])];
        cursor = page.nextCursor;
      }
      if (isCurrent) setPlan(found);
    };
    setError(undefined);
    read().catch((problem: unknown) => isCurrent && fail(problem));
    return () => {
      isCurrent = false;
    };
  }, [asked]);

  const known = plan?.asked === asked ? plan : undefined;
  const jobs = known?.jobs.filter((job) => !job.skipped && !job.earlier) ?? [];
  const skipped = known?.jobs.flatMap((job) => job.skipped ?? []) ?? [];

  // It deletes the jobs that were shown, and none that have come to match since.
  const act = async () => {
    setBusy(true);
    try {
      for (let at = 0; at < jobs.length; at += idsAtATime) {
        const ids = new URLSearchParams(jobs.slice(at, at + idsAtATime).map((job) => ["job", job.id]));
        if (part) ids.set("workingFiles", part);
        const report = await tell<DeletionReport>("POST", `${api}/jobs:delete?${ids}`);
        const refused = report.items.find((job) => job.skipped)?.skipped;
        if (refused) throw new AskError(refused, false);
      }
      close();
      done?.();
    } catch (problem) {
      fail(problem);
    }
    setBusy(false);
  };

  const choice =
    "job" in of
      ? [of.job]
      : [
          `--older-than ${olderThan}`,
          of.state && `--state ${of.state}`,
          of.user && `--user ${quoted(of.user)}`,
          of.filter && `--filter ${quoted(of.filter)}`,
          "--yes",
        ];
  return (
    <Dialog title="Delete" onClose={close}>
      {olderThan && (
        <label className="inline">
          Days since their end, at least
          <input type="number" min={0} value={days} onChange={(event) => setDays(event.target.value)} />
        </label>
      )}
      <label className="inline">
        <input type="checkbox" checked={workingFiles} onChange={() => setWorkingFiles(!workingFiles)} />
        Only working files
      </label>
      <p role="status">
        {known
          ? `This deletes ${workingFiles ? "the working files of " : ""}${many(jobs.length, "job")}, ` +
            `${bytes(jobs.reduce((sum, job) => sum + job.bytes, 0))}. It cannot be undone.`
          : !error && "Counting …"}
      </p>
      {jobs.length > 0 && (
        <ul>
          {jobs.slice(0, shownAtMost).map((job) => (
            <li key={job.id}>
              {job.name} <small>{job.id}</small>, {bytes(job.bytes)}
            </li>
          ))}
          {jobs.length > shownAtMost && <li>and {many(jobs.length - shownAtMost, "other")}</li>}
        </ul>
      )}
      {skipped[0] && <p>{`${many(skipped.length, "job is", "jobs are")} skipped. ${skipped[0].detail}`}</p>}
      {known?.missing[0] && <p>The jobs of {known.missing.join(", ")} are left out, because there was no answer.</p>}
      <Command line={["lepton delete", ...choice, workingFiles && "--working-files"].filter(Boolean).join(" ")} />
      {error && <Trouble error={error} />}
      <div className="answers">
        <button type="button" onClick={close}>
          Close
        </button>
        <button type="button" className="grave" disabled={isBusy || jobs.length === 0} onClick={() => void act()}>
          Delete
        </button>
      </div>
    </Dialog>
  );
}
