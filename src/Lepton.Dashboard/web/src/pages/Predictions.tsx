import { Link, useFilters } from "../frame/address";
import { api, query } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Feedback, Page, Plan } from "../live/wire";
import { Card, Panel, Title } from "../parts/Card";
import { seconds } from "../parts/Chart";
import { Choices } from "../parts/Choices";
import { Command } from "../parts/Command";
import { curl } from "../parts/curl";
import { Dots } from "../parts/Dots";
import { Empty, Missing, Notice } from "../parts/Notice";
import { Table } from "../parts/Table";
import { clock, count, many, percent } from "../parts/words";

const spans = [
  ["24h", "Last day"],
  ["7d", "Last week"],
  ["30d", "Last 30 days"],
] as const;

/** Lengths of time that people think in. */
const lengths = [1, 2, 3, 5, 10, 15, 20, 30, 60, 120, 300, 600, 1800, 3600, 7200, 6 * 3600, 86400, 2 * 86400, 7 * 86400];

/** How far off a run may be and still count as foreseen. */
const near = 0.25;

/** How long runs were expected to take, and how long they took. */
export function Predictions() {
  const [filters, change] = useFilters();
  const since = filters.get("since") ?? "7d";
  const path = `${api}/feedback${query({ since })}`;
  const live = useLive<Feedback>(path, 10_000);
  const plans = useLive<Page<Plan>>(`${api}/plans`, 0);
  const feedback = live.data ?? live.last;
  const judged = plans.data?.items.filter((plan) => plan.paidOff !== undefined) ?? [];
  const paid = judged.filter((plan) => plan.paidOff).length;
  return (
    <>
      <Title
        extra={
          <>
            <span className="gap" />
            <Command line={curl(path)} />
          </>
        }
      >
        Estimates
      </Title>
      <div className="filters">
        <Choices name="Since" values={spans} value={since} change={(value) => change({ since: value })} />
      </div>
      <Missing of={feedback?.missing} />
      {!feedback ? <Notice live={live} what="estimates" /> : <Whole of={feedback} paid={paid} judged={judged.length} />}
    </>
  );
}

function Whole({ of, paid, judged }: { of: Feedback; paid: number; judged: number }) {
  const isFar = (run: { expectedSeconds: number; actualSeconds: number }) =>
    Math.abs(run.actualSeconds / run.expectedSeconds - 1) > near;
  const close = of.points.filter((point) => !isFar(point)).length;
  const dots = of.points.filter((point) => point.expectedSeconds > 0 && point.actualSeconds > 0);
  return (
    <>
      <div className="cards">
        <Card title="Median error" note="of the estimated durations">
          {of.medianError === undefined ? "unknown" : percent(of.medianError, 1)}
        </Card>
        <Card title={`Within ${near * 100} %`} note="of the newest attempts">
          {of.points.length > 0 ? percent(close, of.points.length) : "unknown"}
        </Card>
        <Card
          title="Duration bias"
          note={of.bias === undefined ? undefined : of.bias >= 1 ? "longer than estimated" : "shorter than estimated"}
        >
          {of.bias === undefined ? "unknown" : `${of.bias >= 1 ? "+" : "−"}${percent(Math.abs(of.bias - 1), 1)}`}
        </Card>
        <Card title="Attempts with an estimate" note={`since ${clock(of.from)}`}>
          {count(of.runs)}
        </Card>
        {of.starts?.bias !== undefined && (
          <Card
            title="Wait time bias"
            note={`${of.starts.bias > 1 ? "longer" : "shorter"} than estimated, in ${many(of.starts.starts, "start")}`}
          >
            {`${of.starts.bias > 1 ? "+" : "−"}${percent(Math.abs(of.starts.bias - 1), 1)}`}
          </Card>
        )}
        {of.speeds?.medianError !== undefined && (
          <Card title="Speed error" note={`median of ${many(of.speeds.attempts, "attempt")}`}>
            {percent(of.speeds.medianError, 1)}
          </Card>
        )}
        {of.quotes && (
          <>
            <Card title="Quote error" note={`median of ${many(of.quotes.jobs, "job")}`}>
              {of.quotes.medianError === undefined ? "unknown" : percent(of.quotes.medianError, 1)}
            </Card>
            <Card title="Within the likely cost" note={`${count(of.quotes.aboveCeiling)} above the ceiling`}>
              {percent(of.quotes.withinLikely, of.quotes.jobs)}
            </Card>
          </>
        )}
        <Card title="Plans that paid off" note={<Link href="/rebalancing">All plans</Link>}>
          {judged > 0 ? `${paid} / ${judged}` : "none yet"}
        </Card>
      </div>
      {of.runs === 0 ? (
        <Empty>
          No attempt in this period had an estimate. Estimates come from earlier tasks of the same name, or from
          estimate.runtime in the job spec.
        </Empty>
      ) : (
        <div className="two wide-left">
          <Panel title="Duration, estimated and actual" extra={<small>Hollow: more than {near * 100} % off</small>}>
            <Dots
              name="Durations"
              dots={dots.map((point) => ({ x: point.expectedSeconds, y: point.actualSeconds, isFar: isFar(point) }))}
              x={{ name: "estimated", text: seconds, isLog: true, at: lengths }}
              y={{ name: "actual", text: seconds, isLog: true, at: lengths }}
              hasDiagonal
              height={360}
            />
          </Panel>
          <Panel title="Largest errors">
            <Table
              name="Largest errors"
              columns={[
                { title: "Job name" },
                { title: "Attempts", isNumber: true },
                { title: "Estimated", isNumber: true },
                { title: "Actual", isNumber: true },
                { title: "Error", isNumber: true },
              ]}
            >
              {of.groups.map((group) => (
                <tr key={group.name}>
                  <td>
                    <Link href={`/tasks${query({ filter: `name:${group.name}` })}`}>{group.name}</Link>
                  </td>
                  <td className="number">{count(group.runs)}</td>
                  <td className="number">{seconds(group.expectedSeconds)}</td>
                  <td className="number">{seconds(group.actualSeconds)}</td>
                  <td className="number">{percent(group.medianError, 1)}</td>
                </tr>
              ))}
            </Table>
          </Panel>
        </div>
      )}
    </>
  );
}
