import { Link, useFilters } from "../frame/address";
import { useMe } from "../frame/Me";
import { query } from "../live/ask";
import { Choices } from "./Choices";
import { quoted } from "./quoted";

/** The filter by user that stands in the address. Without sign-in, only listed users make a column. */
export function useUsers(listed: (string | undefined)[] = []) {
  const me = useMe()?.name;
  const hasColumn = Boolean(me) || listed.some((user) => user && user !== "local");
  const [filters, change] = useFilters();
  const chosen = filters.get("user") ?? "";
  const values: (readonly [string, string])[] = [["", "All users"]];
  if (me) values.push([me, "Mine"]);
  if (chosen && chosen !== me) values.push([chosen, chosen]);
  const only = (user: string) => location.pathname + query({ ...Object.fromEntries(filters), user });
  return {
    chosen,
    columns: hasColumn ? [{ title: "User" }] : [],
    option: chosen && (chosen === me ? "--mine" : `--user ${quoted(chosen)}`),
    includes: (user: string | undefined) => !chosen || user?.toLowerCase() === chosen.toLowerCase(),
    choices: values.length > 1 && (
      <Choices name="User" values={values} value={chosen} change={(user) => change({ user })} />
    ),
    cell: (user: string | undefined) => hasColumn && <td>{user && <Link href={only(user)}>{user}</Link>}</td>,
  };
}

/** A user among the details of a job or task, as a link to their jobs. */
export const userFact = (user: string | undefined) =>
  user && user !== "local" && <Link href={`/jobs${query({ user })}`}>{user}</Link>;
