import { useState } from "react";
import { go, Link } from "../frame/address";
import { AskError, api, tell } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Page, Plan, Rebalancing as Rules } from "../live/wire";
import { Card, Panel, Title } from "../parts/Card";
import { Command } from "../parts/Command";
import { Facts } from "../parts/Facts";
import { Empty, Notice, Trouble } from "../parts/Notice";
import { StateChip } from "../parts/StateChip";
import { Table } from "../parts/Table";
import { useNow } from "../parts/useNow";
import { clock, count, duration, figure, moved, since } from "../parts/words";

const modes = {
  off: "Running work is never moved.",
  propose: "Plans wait until somebody applies them.",
  automatic: "Plans with enough gain are applied at once.",
};

/** Who moves running work between regions, by which rules, and all plans. */
export function Rebalancing() {
  const rules = useLive<Rules>(`${api}/rebalancing`, 2000);
  const plans = useLive<Page<Plan>>(`${api}/plans`, 2000);
  return (
    <>
      <Title extra={<Look />}>Rebalancing</Title>
      {rules.data ? <Coordinator rules={rules.data} /> : <Notice live={rules} what="the coordinator" />}
      <Panel title="Plans, newest first" extra={<Command line="lepton plans" />}>
        {plans.data ? <Plans plans={plans.data.items} /> : <Notice live={plans} what="plans" />}
      </Panel>
      {rules.data && (
        <div className="two">
          <Panel title="Latest planning passes">
            <Looks passes={rules.data.passes} />
          </Panel>
          <Panel title="Limits">
            <Facts
              of={{
                "Planning interval": duration(rules.data.everySeconds * 1000),
                "Minimum gain of a move": `${figure(rules.data.margin)} times its cost`,
                "Target utilisation": `${figure((rules.data.targetUtilisation ?? 1) * 100)} %`,
                "Weight of utilisation (λ)": duration((rules.data.lambdaSeconds ?? 0) * 1000),
                "Moves per hour": count(rules.data.movesPerHour),
                "Moves per job and day": count(rules.data.movesPerJob),
                "Moves within this region": rules.data.within ?? "",
                "Not moved before": `${duration(rules.data.minimumRunSeconds * 1000)} of running`,
                "Not moved in the last": duration(rules.data.nearlyDoneSeconds * 1000),
              }}
            />
          </Panel>
        </div>
      )}
    </>
  );
}

/** Asks for a plan now. Nothing moves by it. */
function Look() {
  const [found, setFound] = useState<string>();
  const [error, setError] = useState<AskError>();
  const [isSent, setSent] = useState(false);
  const look = async () => {
    setSent(true);
    setError(undefined);
    setFound(undefined);
    try {
      const pass = await tell<{ plan?: Plan; found: string }>("POST", `${api}/rebalancing:run`);
      if (pass.plan) go(`/rebalancing/${pass.plan.number}`);
      else setFound(pass.found);
    } catch (refused) {
      if (!(refused instanceof AskError)) throw refused;
      setError(refused);
    } finally {
      setSent(false);
    }
  };
  return (
    <span className="answers">
      {found && <span role="status">{found}</span>}
      {error && <Trouble error={error} />}
      <Command line="lepton rebalance --dry-run" />
      <button type="button" className="main" disabled={isSent} onClick={() => void look()}>
        Look for a better placement
      </button>
    </span>
  );
}

function Coordinator({ rules }: { rules: Rules }) {
  return (
    <div className="cards">
      <Card title="Coordinator" note={`term ${rules.term}`}>
        {rules.leader ? <Link href={`/grains/coordinator/${rules.leader}`}>{rules.leader}</Link> : "none now"}
      </Card>
      <Card title="Mode" note={modes[rules.mode]}>
        {rules.mode}
      </Card>
      <Card title="Voters" note={rules.voters.map((voter) => (rules.ready.includes(voter) ? voter : `${voter} (not ready)`)).join(", ")}>
        {rules.ready.length} / {rules.voters.length}
      </Card>
      <Card title="Current plan">{rules.target ? <Link href={`/rebalancing/${rules.target}`}>{rules.target}</Link> : "none yet"}</Card>
    </div>
  );
}

function Plans({ plans }: { plans: Plan[] }) {
  const now = useNow();
  if (plans.length === 0) return <Empty>No plan yet: nothing was worth moving.</Empty>;
  return (
    <Table
      name="Plans"
      columns={[{ title: "Plan" }, { title: "State" }, { title: "Moves" }, { title: "Gain", isNumber: true }, { title: "Cost", isNumber: true }, { title: "Age", isNumber: true }, { title: "Paid off" }]}
    >
      {plans.map((plan) => (
        <tr key={plan.number}>
          <td>
            <Link href={`/rebalancing/${plan.number}`}>{plan.number}</Link> {plan.undoes && <small>rolls back {plan.undoes}</small>}
          </td>
          <td>
            <StateChip state={plan.state} />
          </td>
          <td>{moved(plan)}</td>
          <td className="number">{duration(plan.gainSeconds * 1000)}</td>
          <td className="number">{duration(plan.costSeconds * 1000)}</td>
          <td className="number">{since(plan.madeAt, now)}</td>
          <td>{plan.paidOff === undefined ? "" : plan.paidOff ? "yes" : "no"}</td>
        </tr>
      ))}
    </Table>
  );
}

function Looks({ passes }: { passes: Rules["passes"] }) {
  if (passes.length === 0) return <Empty>None yet.</Empty>;
  return (
    <Table name="Planning passes" columns={[{ title: "Time" }, { title: "Result" }, { title: "Plan" }]}>
      {passes.map((pass) => (
        <tr key={pass.at}>
          <td>{clock(pass.at)}</td>
          <td className="long">{pass.found}</td>
          <td>{pass.plan && <Link href={`/rebalancing/${pass.plan}`}>{pass.plan}</Link>}</td>
        </tr>
      ))}
    </Table>
  );
}
