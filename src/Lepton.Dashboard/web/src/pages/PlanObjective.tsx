import type { Plan } from "../live/wire";
import { Panel } from "../parts/Card";
import { Table } from "../parts/Table";
import { duration } from "../parts/words";

const terms = [
  ["Run time", "runSeconds"],
  ["Waiting", "waitingSeconds"],
  ["Utilisation", "utilisationSeconds"],
  ["Money", "moneySeconds"],
  ["Moves", "movesSeconds"],
  ["Total", "totalSeconds"],
] as const;

const columns = [{ title: "Term" }, ...["Before", "Expected", "Measured"].map((title) => ({ title, isNumber: true }))];

/** Formats a time that may be negative. */
export const signed = (seconds: number, plus = "") =>
  (seconds < 0 ? "−" : seconds > 0 ? plus : "") + duration(Math.abs(seconds) * 1000);

/** Shows each term that the coordinator minimises, and how a plan changes it. */
export function PlanObjective({ plan }: { plan: Plan }) {
  const [before, expected, measured] = [plan.was?.objective, plan.expected?.objective, plan.became?.objective];
  if (!before || !expected) return null;
  return (
    <Panel title="Objective" extra={<small>Lower is better. A US dollar counts as a minute.</small>}>
      <Table name="Objective" columns={columns}>
        {terms.map(([name, key]) => (
          <tr key={key}>
            <td>{name}</td>
            <td className="number">{signed(before[key])}</td>
            <td className="number">{signed(expected[key] - before[key], "+")}</td>
            <td className="number">{measured && signed(measured[key] - before[key], "+")}</td>
          </tr>
        ))}
      </Table>
    </Panel>
  );
}
