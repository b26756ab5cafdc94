import type { CostReport } from "../live/wire";
import { Panel } from "./Card";
import { Meter } from "./Meter";
import { Table } from "./Table";
import { usd } from "./words";

const columns = [
  { title: "Team" },
  { title: "Region" },
  { title: "Budget", isNumber: true },
  { title: "Spent", isNumber: true },
  { title: "Used" },
  { title: "Left", isNumber: true },
  { title: "When used up" },
  { title: "Renews" },
];

/** What each team may spend in this month, and what is left of it. */
export function Budgets({ of }: { of: NonNullable<CostReport["budgets"]> }) {
  return (
    <Panel title="Budgets of this month">
      <Table name="Budgets" columns={columns}>
        {of.map((budget) => (
          <tr key={`${budget.team}/${budget.region}`}>
            <td>{budget.team}</td>
            <td>{budget.region}</td>
            <td className="number">{usd(budget.monthlyUsd)}</td>
            <td className="number">{usd(budget.spentUsd)}</td>
            <td>
              <Meter part={Math.min(budget.spentUsd, budget.monthlyUsd)} of={budget.monthlyUsd} />
            </td>
            <td className="number">{usd(Math.max(0, budget.monthlyUsd - budget.spentUsd))}</td>
            <td>{budget.onExceed}</td>
            <td>{budget.renewsAt.slice(0, 10)}</td>
          </tr>
        ))}
      </Table>
    </Panel>
  );
}
