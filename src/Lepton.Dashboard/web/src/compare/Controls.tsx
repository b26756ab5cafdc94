import { Choices } from "../parts/Choices";
import { type Change, mostSmoothing, type Settings, summaries, usualTop } from "./settings";

export function Choose(props: { name: string; values: string[]; value: string; change: (value: string) => void }) {
  return (
    <label>
      {props.name}
      <select value={props.value} onChange={(event) => props.change(event.target.value)}>
        {props.values.map((one) => (
          <option key={one} value={one}>
            {one}
          </option>
        ))}
      </select>
    </label>
  );
}

interface Ranked {
  metrics: string[];
  metric: string;
  /** Empty if the direction is not known. */
  goal: string;
  settings: Settings;
  change: Change;
}

const goals = [
  ["minimize", "Lowest"],
  ["maximize", "Highest"],
] as const;

/** Decides which task is the best, and which value of each metric stands for a task. */
export function RankControls({ metrics, metric, goal, settings, change }: Ranked) {
  return (
    <div className="filters">
      <Choose name="Rank by" values={metrics} value={metric} change={(by) => change({ by, goal: null })} />
      <Choices name="Goal" values={goals} value={goal} change={(next) => change({ by: metric, goal: next })} />
      <span className="muted">Value</span>
      <Choices name="Value" values={summaries} value={settings.summary} change={(value) => change({ value })} />
    </div>
  );
}

const scales = [
  ["", "Linear"],
  ["log", "Log"],
] as const;

const axes = [
  ["", "Step"],
  ["time", "Time"],
] as const;

export function ChartControls({ settings, change }: { settings: Settings; change: Change }) {
  const tops = [...new Set([5, 10, usualTop, 200, 1000, settings.top])].sort((a, b) => a - b).map(String);
  return (
    <div className="filters">
      <label>
        Find metric
        <input size={12} value={settings.find} onChange={(event) => change({ find: event.target.value })} />
      </label>
      <Choose name="Top" values={tops} value={String(settings.top)} change={(top) => change({ top, tasks: null })} />
      <label>
        Smoothing
        <input
          type="range"
          max={mostSmoothing}
          step={0.01}
          value={settings.smoothing}
          onChange={({ target }) => change({ smooth: Number(target.value) > 0 ? target.value : null })}
        />
        <span aria-hidden="true">{settings.smoothing.toFixed(2)}</span>
      </label>
      <Choices name="Scale" values={scales} value={settings.isLog ? "log" : ""} change={(scale) => change({ scale })} />
      <Choices name="X axis" values={axes} value={settings.isTime ? "time" : ""} change={(x) => change({ x })} />
    </div>
  );
}
