import { merge, whole } from "./merge";
import type { Fleet, FleetDelta } from "./wire";

/** What a feed tells those who look. */
export type News =
  | { kind: "fleet"; fleet: Fleet }
  | { kind: "delta"; delta: FleetDelta }
  | { kind: "alive" }
  | { kind: "lost"; why: string };

/** After the last one has looked away, for those who only change from one tab to another. */
const lingerMs = 3_000;
const retryMs = 1_000;
/** The server says every few seconds that it lives. */
const silenceMs = 12_000;

/** The one held connection to the server, however many look. It is open only while somebody does. */
export class Feed {
  private readonly viewers = new Set<(news: News) => void>();
  private source: EventSource | undefined;
  private fleet: Fleet | undefined;
  private ending: ReturnType<typeof setTimeout> | undefined;
  private silence: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly url: string) {}

  join(viewer: (news: News) => void): void {
    clearTimeout(this.ending);
    this.viewers.add(viewer);
    if (!this.source) this.open();
    else if (this.fleet) viewer({ kind: "fleet", fleet: this.fleet });
  }

  leave(viewer: (news: News) => void): void {
    if (!this.viewers.delete(viewer) || this.viewers.size > 0) return;
    clearTimeout(this.ending);
    this.ending = setTimeout(() => this.close(), lingerMs);
  }

  private open(): void {
    const source = new EventSource(this.url);
    this.source = source;
    const on = (name: string, hear: (data: string) => void) =>
      source.addEventListener(name, ({ data }: MessageEvent<string>) => {
        this.heard();
        hear(data);
      });
    on("alive", () => this.tell({ kind: "alive" }));
    on("snapshot", (data) => {
      this.fleet = whole(JSON.parse(data) as Fleet);
      this.tell({ kind: "fleet", fleet: this.fleet });
    });
    on("delta", (data) => {
      if (!this.fleet) return;
      const delta = JSON.parse(data) as FleetDelta;
      this.fleet = merge(this.fleet, delta);
      this.tell({ kind: "delta", delta });
    });
    source.onerror = () => this.again("The connection to the server is lost.");
    this.heard();
  }

  private heard(): void {
    clearTimeout(this.silence);
    this.silence = setTimeout(() => this.again(`The server has sent nothing for ${silenceMs / 1000} s.`), silenceMs);
  }

  /** A new connection begins with a picture of everything: what was missed does not matter. */
  private again(why: string): void {
    this.close();
    this.tell({ kind: "lost", why });
    this.ending = setTimeout(() => this.viewers.size > 0 && !this.source && this.open(), retryMs);
  }

  private close(): void {
    clearTimeout(this.silence);
    this.source?.close();
    this.source = undefined;
    this.fleet = undefined;
  }

  private tell(news: News): void {
    for (const viewer of this.viewers) viewer(news);
  }
}
