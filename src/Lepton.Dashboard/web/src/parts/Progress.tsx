import type { WorkProgress } from "../live/wire";
import { Facts } from "./Facts";
import { Meter } from "./Meter";
import { clock, count, duration, since } from "./words";

/** An older step is shown with its age. */
const recentMs = 60_000;

const digits = new Intl.NumberFormat("en-US", { maximumSignificantDigits: 3 });

export function rate({ stepsPerSecond: steps, unit = "step" }: WorkProgress) {
  if (!steps) return undefined;
  return steps >= 1 ? `${digits.format(steps)} ${unit}s/s` : `${digits.format(1 / steps)} s/${unit}`;
}

export const timeLeft = ({ estimatedEnd }: WorkProgress, now: number) =>
  estimatedEnd && duration(Math.max(1000, new Date(estimatedEnd).getTime() - now));

export function Steps({ of: { step, totalSteps }, isShort }: { of: WorkProgress; isShort?: boolean }) {
  if (step === undefined) return null;
  if (!totalSteps) return <>step {count(step)}</>;
  const done = `${Math.floor((100 * step) / totalSteps)} %`;
  const text = isShort ? done : `${count(step)} of ${count(totalSteps)} (${done})`;
  return <Meter part={step} of={totalSteps} text={text} />;
}

/** The steps, rate and estimated end of a task or job. */
export function Progress({ of, now }: { of: WorkProgress; now: number }) {
  const isOld = of.lastStepAt !== undefined && now - new Date(of.lastStepAt).getTime() > recentMs;
  return (
    <Facts
      of={{
        Steps: of.step !== undefined && !of.unit && <Steps of={of} />,
        Rate: rate(of),
        "Last step": isOld && `${since(of.lastStepAt!, now)} ago`,
        "Estimated end": of.estimatedEnd && `${clock(of.estimatedEnd)}, in ${timeLeft(of, now)}`,
      }}
    />
  );
}
