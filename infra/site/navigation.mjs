// The navigation follows the manual's index: a section for each heading, and a group for each row of its table.
import { read, resolve, routeOf } from "./pages.mjs";

const index = "infra/docs/README.md";

export function sidebar() {
  const listed = new Set();
  return read(index).split(/^## /m).slice(1).map((section, number) => {
    const [text, ...rows] = section.split("\n");
    return { text, collapsed: number > 0, items: rows.flatMap((row) => itemsOf(row, listed)) };
  });
}

/** A page is listed at its first link without an anchor. */
function itemsOf(row, listed) {
  const items = [];
  for (const [, target] of row.matchAll(/\]\(([^)#]+\.md)\)/g)) {
    const page = resolve(index, target);
    if (listed.has(page)) continue;
    listed.add(page);
    items.push({ text: read(page).match(/^# (.+)$/m)[1].replaceAll("`", ""), link: `/${routeOf(page)}` });
  }
  if (items.length < 2) return items;
  const text = row.split("|")[1].trim().replace(/\[(.+?)\]\(.+?\)/g, "$1");
  return [{ text, collapsed: true, items }];
}
