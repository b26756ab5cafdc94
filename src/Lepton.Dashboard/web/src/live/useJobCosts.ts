import { useEffect, useState } from "react";
import { api, ask, query } from "./ask";
import { repeat } from "./repeat";
import type { CostItem, CostReport, Job } from "./wire";

/** So many letters of a key name a job, and so many characters of these fit one filter. */
const [keyLength, filterLength] = [10, 990];

const [settleMs, everyMs] = [300, 10_000];

/** What the jobs in view have cost, by job and region. A report that lacks some attempts is not used. */
export function useJobCosts(jobs: Job[]): Map<string, CostItem[]> {
  const [costs, setCosts] = useState(new Map<string, CostItem[]>());
  const shown = jobs.map((job) => `${job.id} ${job.state}`).join();
  useEffect(() => {
    let stop = () => {};
    const timer = setTimeout(() => {
      const read = async (signal: AbortSignal) => {
        const reports = await Promise.allSettled(urlsOf(jobs).map((url) => ask<CostReport>(url, signal)));
        const whole = reports.filter((one) => one.status === "fulfilled").filter((one) => !one.value.truncated);
        const lines = whole.flatMap((one) => one.value.items);
        if (!signal.aborted) setCosts(Map.groupBy(lines, (line) => line.key["job"] ?? ""));
      };
      if (jobs.length > 0) stop = repeat(everyMs, read, () => {}).stop;
    }, settleMs);
    return () => {
      clearTimeout(timer);
      stop();
    };
  }, [shown]);
  return costs;
}

function urlsOf(jobs: Job[]): string[] {
  const urls = [];
  const heard = jobs.filter((job) => !job.lastHeardAt);
  for (const [owner, owned] of Map.groupBy(heard, (job) => job.id.split(".")[0]!)) {
    const fit = Math.floor(filterLength / (owner.length + keyLength + ".*,".length));
    for (let at = 0; at < owned.length; at += fit) {
      const some = owned.slice(at, at + fit);
      const since = new Date(Math.min(...some.map((job) => Date.parse(job.submittedAt))) - 60_000).toISOString();
      const filter = `job:${some.map((job) => `${job.id.slice(0, owner.length + 1 + keyLength)}*`).join()}`;
      urls.push(`${api}/cost${query({ by: "job,region", filter, owner, since })}`);
    }
  }
  return urls;
}
