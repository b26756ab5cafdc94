/** Another region of the fleet, and where its pages are. */
export interface OtherRegion {
  name: string;
  origin: string;
}

const probeLimitMs = 3_000;

let others: OtherRegion[] = [];

/** The other regions that the server named in its last answer. */
export const otherRegions = () => others;

export function learnRegions(headers: Headers): void {
  if (!headers.has("Lepton-Region")) return;
  others = (headers.get("Lepton-Other-Regions") ?? "").split(",").flatMap(read);
}

/** Whether a region answers at all. The request has no cookie, and the page cannot read the answer. */
export function answers({ origin }: OtherRegion): Promise<boolean> {
  const signal = AbortSignal.timeout(probeLimitMs);
  return fetch(`${origin}/healthz`, { mode: "no-cors", credentials: "omit", cache: "no-store", signal }).then(
    () => true,
    () => false,
  );
}

const isLoopback = (host: string) => /^(localhost|127(\.\d+){3}|\[::1\])$/.test(host);

/** Plain http stays on this machine, and no other machine can name an address of this one. */
function read(entry: string): OtherRegion[] {
  const [name = "", address = ""] = entry.trim().split("=");
  if (!URL.canParse(address)) return [];
  const url = new URL(address);
  const isLocal = isLoopback(url.hostname);
  if (isLocal && !isLoopback(location.hostname)) return [];
  if (url.protocol === "https:") return [{ name, origin: url.origin }];
  if (url.protocol !== "http:" || location.protocol !== "http:" || !isLocal) return [];
  // To a browser, localhost and 127.0.0.1 are two sites, and a region without sign-in refuses links of other sites.
  url.hostname = location.hostname;
  return [{ name, origin: url.origin }];
}
