import type { Json } from "../live/wire";

export interface Difference {
  /** Where in the state: grants[0].nodeEpoch */
  path: string;
  stored: string;
  memory: string;
}

/** The places where two states differ, each as deep as it can be named. */
export function differences(stored: Json | undefined, memory: Json | undefined, path = ""): Difference[] {
  if (JSON.stringify(stored) === JSON.stringify(memory)) return [];
  const isOpen = (value: Json | undefined): value is Json[] | Record<string, Json> => typeof value === "object" && value !== null;
  if (!isOpen(stored) || !isOpen(memory) || Array.isArray(stored) !== Array.isArray(memory)) {
    return [{ path: path || "(whole state)", stored: text(stored), memory: text(memory) }];
  }
  const [before, now] = [stored as Record<string, Json>, memory as Record<string, Json>];
  const names = [...new Set([...Object.keys(before), ...Object.keys(now)])];
  return names.flatMap((name) => differences(before[name], now[name], Array.isArray(stored) ? `${path}[${name}]` : path ? `${path}.${name}` : name));
}

const text = (value: Json | undefined) => (value === undefined ? "not there" : JSON.stringify(value));

const ids = [
  { form: /^[a-z0-9-]+\.[0-9A-Z]{26}\/\d+$/, kind: "task" },
  { form: /^[a-z0-9-]+\.[0-9A-Z]{26}$/, kind: "job" },
  { form: /^[a-z0-9-]+\/[a-z0-9-]+$/, kind: "node" },
];

/** Other grains that a state names. */
export function related(state: Json | undefined, own: string): { kind: string; key: string }[] {
  const found = new Map<string, string>();
  const look = (value: Json | undefined, name: string) => {
    if (typeof value === "string") {
      const id = ids.find((i) => i.form.test(value));
      if (id && value !== own && (id.kind !== "node" || name === "node")) found.set(value, id.kind);
    } else if (typeof value === "object" && value !== null) {
      for (const [inner, entry] of Object.entries(value)) look(entry, Array.isArray(value) ? name : inner);
    }
  };
  look(state, "");
  return [...found].slice(0, 20).map(([key, kind]) => ({ kind, key }));
}
