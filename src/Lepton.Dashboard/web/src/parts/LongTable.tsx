import { useVirtualizer } from "@tanstack/react-virtual";
import { type ReactNode, useEffect, useRef } from "react";
import { mostRows, type Rows } from "../live/useRows";
import { type Column, type Order, Table } from "./Table";
import { count } from "./words";

const rowHeight = 29;

interface Props<T> {
  name: string;
  columns: Column[];
  rows: Rows<T>;
  /** The cells of one row. */
  cells: (item: T) => ReactNode;
  id: (item: T) => string;
  order?: Order;
  /** A few rows that stand before all others. */
  pinned?: ReactNode;
  /** Hears which rows are in the page. */
  onShown?: ((items: T[]) => void) | undefined;
}

/** A table of thousands of rows: in the page are only those that are looked at. */
export function LongTable<T>({ name, columns, rows, cells, id, order, pinned, onShown }: Props<T>) {
  const box = useRef<HTMLDivElement>(null);
  const total = Math.min(rows.total ?? 0, mostRows);
  const window = useVirtualizer({
    count: total,
    getScrollElement: () => box.current,
    estimateSize: () => rowHeight,
    overscan: 15,
  });
  const shown = window.getVirtualItems();
  const [first, last] = [shown[0]?.index ?? 0, shown.at(-1)?.index ?? 0];
  const { see } = rows;
  useEffect(() => see(first, last), [first, last, total, rows.items.length]);
  useEffect(() => onShown?.(rows.items.slice(first, last + 1)), [first, last, rows.page]);

  return (
    <>
      <Table
        name={name}
        columns={columns}
        dim={rows.isOld}
        order={order}
        part={{
          box,
          rows: total,
          above: shown[0]?.start ?? 0,
          below: window.getTotalSize() - (shown.at(-1)?.end ?? 0),
        }}
      >
        {first === 0 && pinned}
        {shown.map(({ index }) => {
          const item = rows.items[index];
          return (
            <tr key={item ? id(item) : index} aria-rowindex={index + 2} style={{ height: rowHeight }}>
              {item ? (
                cells(item)
              ) : (
                <td colSpan={columns.length} className="muted">
                  Loading …
                </td>
              )}
            </tr>
          );
        })}
      </Table>
      <p className="tail">{tail(rows, total)}</p>
    </>
  );
}

function tail<T>(rows: Rows<T>, shown: number): string {
  if (rows.total === undefined) return "";
  if (rows.page?.totalIsMinimum) return `Showing ${count(shown)} of more. Filter or sort to see others.`;
  if (rows.total > shown) return `Showing ${count(shown)} of ${count(rows.total)}. Filter or sort to see others.`;
  return rows.missing?.length ? `${count(rows.total)} in the regions that answer.` : `${count(rows.total)} in total.`;
}
