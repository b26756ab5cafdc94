import { Link } from "../frame/address";
import { api } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Page, Schedule } from "../live/wire";
import { Panel, Title } from "../parts/Card";
import { Command } from "../parts/Command";
import { Empty, Missing, Notice } from "../parts/Notice";
import { StateChip } from "../parts/StateChip";
import { Table } from "../parts/Table";
import { useUsers } from "../parts/Users";
import { zonedTime } from "../parts/words";

const columns = ["Schedule", "Team", "State", "Cron", "Time zone", "Next time", "Last run"].map((title) => ({ title }));

export function Schedules() {
  const live = useLive<Page<Schedule>>(`${api}/schedules`, 5000);
  return (
    <>
      <Title extra={<Command line="lepton schedules" />}>Schedules</Title>
      <Missing of={live.data?.missing} />
      {live.data ? <List of={live.data.items} /> : <Notice live={live} what="schedules" />}
    </>
  );
}

function List({ of }: { of: Schedule[] }) {
  const users = useUsers();
  if (of.length === 0) {
    return (
      <Empty>
        There is no schedule yet. Add a line such as <code>schedule: "30 2 * * *"</code> to a spec, and submit it.
      </Empty>
    );
  }
  const shown = of.filter((schedule) => users.includes(schedule.user));
  return (
    <Panel title="Schedules" extra={users.choices}>
      <Table name="Schedules" columns={[...columns, ...users.columns]}>
        {shown.map(({ nextTimes: [next], runs: [last], ...schedule }) => (
          <tr key={schedule.id}>
            <td>
              <Link href={`/schedules/${schedule.id}`}>{schedule.name}</Link>
            </td>
            <td>{schedule.team}</td>
            <td>
              <StateChip state={schedule.state} />
            </td>
            <td>
              <code>{schedule.cron}</code>
            </td>
            <td>{schedule.timeZone}</td>
            <td className="long narrow">{schedule.message ?? (next && zonedTime(next))}</td>
            <td>{last && <StateChip state={last.jobState ?? last.outcome} />}</td>
            {users.cell(schedule.user)}
          </tr>
        ))}
      </Table>
    </Panel>
  );
}
