import { useNow } from "./useNow";
import { clock, since } from "./words";

/** Beside what is shown of a region or node that is silent: how old it is. */
export function LastHeard({ at }: { at: string | undefined }) {
  const now = useNow();
  return <small>{at ? `last seen at ${clock(at)}, ${since(at, now)} ago` : "never seen"}</small>;
}
