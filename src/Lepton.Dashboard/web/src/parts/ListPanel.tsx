import type { ReactNode } from "react";
import { useFilters } from "../frame/address";
import { query } from "../live/ask";
import { isRefused, type Rows, useRows } from "../live/useRows";
import { watchTasks } from "../live/watch";
import { Panel } from "./Card";
import { Choices } from "./Choices";
import { Command } from "./Command";
import { Confirm } from "./Confirm";
import { FilterBox } from "./FilterBox";
import { LongTable } from "./LongTable";
import { Empty, Missing, Notice } from "./Notice";
import type { Column } from "./Table";
import { type Ticks, useTicks } from "./useTicks";
import { useUsers } from "./Users";
import { many } from "./words";

interface Props<T> {
  title: string;
  /** What one row is: job, task. */
  one: string;
  /** Address of the list, maybe with parameters of its own. */
  url: string;
  own?: Record<string, string | undefined>;
  /** The command that shows the same, without its filters. */
  line: string;
  states: readonly (readonly [string, string])[];
  example: string;
  firstOrder: string;
  columns: Column[];
  cells: (item: T, inMore: ReactNode) => ReactNode;
  id: (item: T) => string;
  isOver: (item: T) => boolean;
  /** Who made it. Without this, the list has no column of users. */
  userOf?: ((item: T) => string | undefined) | undefined;
  none: ReactNode;
  extra?: ReactNode;
  /** While no filter is chosen, these rows stand for the entries that the term leaves out. */
  folded?: { without: string; rows: { key: string; cells: ReactNode; user: string }[] };
  onShown?: (items: T[]) => void;
}

/** A list of the fleet: its filter and order stand in the address, the server pages it, and what is ticked can be cancelled. */
export function ListPanel<T>(props: Props<T>) {
  const { title, one, url, own, columns, cells, id } = props;
  const [filters, change] = useFilters();
  const [state, filter] = [filters.get("state") ?? "", filters.get("filter") ?? ""];
  const order = filters.get("sort") ?? props.firstOrder;
  const user = filters.get("user") ?? "";
  const folded = filter === "" && ["", props.states[1]?.[0]].includes(state) ? props.folded : undefined;
  const sort = order === props.firstOrder ? own?.sort : order;
  const asked = query({ ...own, state, filter: folded?.without ?? filter, user, sort });
  const rows = useRows<T>(`${url}${asked}`, watchTasks);
  const users = useUsers(rows.items.map((item) => props.userOf?.(item)));
  const pinned = folded?.rows.filter((row) => users.includes(row.user)) ?? [];
  const ticks = useTicks();
  const isFiltered = state !== "" || filter !== "" || users.chosen !== "";
  const line = [
    props.line,
    state && `--state ${state}`,
    users.option,
    filter && `--filter ${quoted(filter)}`,
    order !== props.firstOrder && `--sort=${order}`,
  ];

  return (
    <Panel
      title={title}
      text={rows.total === undefined ? title : `${rows.page?.totalIsMinimum ? "At least " : ""}${many(rows.total, one)}`}
      extra={<Command line={line.filter(Boolean).join(" ")} />}
    >
      <div className="filters" role="search">
        <Choices name="State" values={props.states} value={state} change={(value) => change({ state: value })} />
        {props.userOf && users.choices}
        <FilterBox
          value={filter}
          change={(value) => change({ filter: value })}
          example={props.example}
          error={rows.error}
        />
        {isFiltered && (
          <button type="button" className="quiet" onClick={() => change({ state: null, filter: null, user: null })}>
            Clear
          </button>
        )}
        {props.extra}
        <span className="gap" />
        <CancelTicked one={one} ticks={ticks} rows={rows} url={url} />
      </div>
      <Missing of={rows.missing} />
      {rows.total === undefined ? (
        !(rows.error && isRefused(rows.error)) && <Notice live={{ data: undefined, error: rows.error }} what={title} />
      ) : rows.total + pinned.length === 0 ? (
        <Empty>{isFiltered ? `No ${one} matches. Clear the filter to see all.` : props.none}</Empty>
      ) : (
        <LongTable
          name={title}
          rows={rows}
          columns={props.userOf ? [...columns, ...users.columns] : columns}
          order={{ sort: order, change: (sort) => change({ sort: sort === props.firstOrder ? null : sort }) }}
          id={id}
          onShown={props.onShown}
          pinned={pinned.map((row) => (
            <tr key={row.key}>
              {row.cells}
              {users.cell(row.user)}
            </tr>
          ))}
          cells={(item) => (
            <>
              {cells(
                item,
                <input
                  type="checkbox"
                  aria-label={`Select ${id(item)}`}
                  disabled={props.isOver(item)}
                  checked={ticks.has(id(item))}
                  onChange={() => ticks.turn(id(item))}
                />,
              )}
              {props.userOf && users.cell(props.userOf(item))}
            </>
          )}
        />
      )}
    </Panel>
  );
}

/** As a shell takes it for one word. */
export const quoted = (text: string) => (/^[\w:=.,/-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

function CancelTicked<T>({ one, ticks, rows, url }: { one: string; ticks: Ticks; rows: Rows<T>; url: string }) {
  if (ticks.all.length === 0) return null;
  return (
    <span className="answers">
      <Confirm
        word={`Cancel ${many(ticks.all.length, one)}`}
        isGrave
        question={`${many(ticks.all.length, one)} will be cancelled. Running tasks get their grace period first.`}
        line={`lepton cancel ${ticks.all.join(" ")}`}
        method="DELETE"
        url={ticks.all.map((id) => `${url}/${id}`)}
        done={() => {
          ticks.set([]);
          rows.again();
        }}
      />
      <button type="button" className="quiet" onClick={() => ticks.set([])}>
        Deselect all
      </button>
    </span>
  );
}
