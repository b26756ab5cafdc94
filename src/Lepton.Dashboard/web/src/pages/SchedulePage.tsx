import { go, Link } from "../frame/address";
import { api } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Schedule } from "../live/wire";
import { Panel, Title } from "../parts/Card";
import { Confirm } from "../parts/Confirm";
import { Facts } from "../parts/Facts";
import { Empty, Notice } from "../parts/Notice";
import { quoted } from "../parts/quoted";
import { StateChip } from "../parts/StateChip";
import { Table } from "../parts/Table";
import { clock, shortId, zonedTime } from "../parts/words";
import { useMayChange } from "../services/Actions";

const columns = ["Due", "State", "Job", "Note"].map((title) => ({ title }));

export function SchedulePage({ id }: { id: string }) {
  const url = `${api}/schedules/${encodeURIComponent(id)}`;
  const live = useLive<Schedule>(url, 3000);
  const mayChange = useMayChange();
  const schedule = live.data;
  if (!schedule) return <Notice live={live} what="the schedule" />;
  return (
    <>
      <Title extra={mayChange && <Actions schedule={schedule} url={url} done={live.again} />}>{schedule.name}</Title>
      <div className="two">
        <Panel title="Schedule">
          <Facts
            of={{
              State: <StateChip state={schedule.state} />,
              Waiting: schedule.message,
              Team: schedule.team,
              User: schedule.user,
              Cron: <code>{schedule.cron}</code>,
              "Time zone": schedule.timeZone,
              "Next times": schedule.nextTimes[0] && schedule.nextTimes.map((t) => <div key={t}>{zonedTime(t)}</div>),
              Overlap: schedule.overlap,
              Missed: schedule.missed,
              Durability: schedule.durability,
              Changed: `${clock(schedule.changedAt)} by ${schedule.changedBy}`,
            }}
          />
        </Panel>
        <Panel title="Spec">
          <pre className="text" tabIndex={0} aria-label="Spec of the schedule">
            {schedule.spec}
          </pre>
        </Panel>
      </div>
      <Panel title="Latest runs">
        <Runs of={schedule.runs} />
      </Panel>
    </>
  );
}

function Runs({ of }: { of: Schedule["runs"] }) {
  if (of.length === 0) return <Empty>No time has been due yet.</Empty>;
  return (
    <Table name="Latest runs" columns={columns}>
      {of.map((run) => (
        <tr key={run.job ?? run.dueAt}>
          <td>{zonedTime(run.dueAt)}</td>
          <td>
            <StateChip state={run.jobState ?? run.outcome} />
          </td>
          <td>{run.job && <Link href={`/jobs/${run.job}`}>{shortId(run.job)}</Link>}</td>
          <td className="long">{run.message}</td>
        </tr>
      ))}
    </Table>
  );
}

function Actions({ schedule, url, done }: { schedule: Schedule; url: string; done: () => void }) {
  const { name, team, state } = schedule;
  const line = (verb: string) => `lepton schedule ${verb} ${quoted(name)} --team ${quoted(team)}`;
  const change = (word: string, verb: string, question: string) => (
    <Confirm word={word} question={question} line={line(verb)} method="POST" url={`${url}:${verb}`} done={done} />
  );
  return (
    <>
      <span className="gap" />
      {change("Run now", "run", `A job of ${name} is submitted now, even if another one still runs.`)}
      {state === "Paused"
        ? change("Resume", "resume", `${name} continues with its next due time.`)
        : change("Pause", "pause", `${name} submits no jobs until it is resumed. Its jobs continue.`)}
      <Confirm
        word="Remove"
        isGrave
        question={`${name} will be removed. Its jobs continue.`}
        line={line("remove")}
        method="DELETE"
        url={url}
        done={() => go("/schedules")}
      />
    </>
  );
}
