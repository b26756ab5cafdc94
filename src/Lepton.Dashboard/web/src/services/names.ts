import { api, query } from "../live/ask";
import type { Service } from "../live/wire";
import { quoted } from "../parts/quoted";

type Named = Pick<Service, "team" | "name">;

export const pageOf = ({ team, name }: Named) => `/service/${encodeURIComponent(team)}/${encodeURIComponent(name)}`;

/** Gives the address of a service in the API. A verb begins with a colon. */
export const urlOf = ({ team, name }: Named, verb = "", revision?: number) =>
  `${api}/services/${encodeURIComponent(name)}${verb}${query({ team, revision })}`;

export const commandOf = ({ team, name }: Named, verb: string, ...options: string[]) =>
  ["lepton service", verb, quoted(name), ...options, "--team", quoted(team)].join(" ");
