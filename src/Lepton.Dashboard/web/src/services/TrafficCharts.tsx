import { useEffect, useState } from "react";
import type { ServiceTraffic } from "../live/wire";
import { Panel } from "../parts/Card";
import { Chart } from "../parts/Chart";
import { latency, rate } from "./Traffic";

interface Sample {
  at: number;
  /** A sample without traffic breaks the lines. */
  traffic?: ServiceTraffic;
}

const mostSamples = 10_800;
/** A longer silence means that the page was hidden or paused, or the server away. */
const gapSeconds = 15;

function added(samples: Sample[], at: number, traffic: ServiceTraffic): Sample[] {
  const last = samples.at(-1)?.at ?? at;
  if (at < last) return samples;
  const gap = at - last > gapSeconds ? [{ at: last + 1 }] : [];
  return [...samples, ...gap, { at, traffic }].slice(-mostSamples);
}

/** The server keeps only the last minute, so the page collects a sample from each answer. */
export function TrafficCharts({ traffic }: { traffic: ServiceTraffic }) {
  const [samples, setSamples] = useState<Sample[]>([]);
  useEffect(() => {
    const at = Date.now() / 1000;
    setSamples((old) => added(old, at, traffic));
  }, [traffic]);
  const x = samples.map((sample) => sample.at);
  const line = (name: string, key: keyof ServiceTraffic) => ({
    name,
    values: samples.map((sample) => sample.traffic?.[key] ?? null),
  });
  const rates = [line("Requests a second", "requestsPerSecond")];
  const latencies = [line("Latency, p50", "latencyP50Ms"), line("Latency, p99", "latencyP99Ms")];
  return (
    <Panel title="Traffic" text="Traffic since this page was opened, each point over the minute before it">
      <div className="two">
        <figure>
          <Chart name="Rate" x={x} lines={rates} unit={rate} hasGaps />
        </figure>
        <figure>
          <Chart name="Latency" x={x} lines={latencies} unit={latency} left={64} hasGaps />
        </figure>
      </div>
    </Panel>
  );
}
