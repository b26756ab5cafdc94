import { useState } from "react";
import { go } from "../frame/address";
import { api } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Service } from "../live/wire";
import { Confirm } from "../parts/Confirm";
import { count } from "../parts/words";
import { commandOf, urlOf } from "./names";

interface Props {
  service: Service;
  done: () => void;
}

const mostReplicas = 1000;

/** A viewer is offered no change. The server judges all others when they confirm. */
export function useMayChange(): boolean {
  const me = useLive<{ role: string }>(`${api}/me`, 0).data;
  return me !== undefined && me.role !== "viewer";
}

export function Actions({ service, done }: Props) {
  const change = (word: string, question: string) => (
    <Confirm
      word={word}
      question={question}
      line={commandOf(service, word.toLowerCase())}
      method="POST"
      url={urlOf(service, `:${word.toLowerCase()}`)}
      done={done}
    />
  );
  return (
    <>
      {service.canary && change("Promote", `Revision ${service.revision} replaces all replicas of ${service.name}.`)}
      <Scale service={service} done={done} />
      {change("Restart", `A new revision of the same spec replaces all replicas of ${service.name}, region by region.`)}
      {service.state === "Stopped"
        ? change("Start", `The replicas of ${service.name} start again.`)
        : change("Stop", `All replicas of ${service.name} drain and end. Requests get 503 until it is started.`)}
      {service.previousRevision !== undefined && (
        <RollBack word="Roll back" service={service} to={service.previousRevision} done={done} />
      )}
      <Confirm
        word="Remove"
        isGrave
        question={`${service.name} and its revisions will be removed in all regions. Its replicas drain first.`}
        line={commandOf(service, "remove")}
        method="DELETE"
        url={urlOf(service)}
        done={() => go("/services")}
      />
    </>
  );
}

export function RollBack({ word, service, to, done }: Props & { word: string; to: number }) {
  return (
    <Confirm
      word={word}
      question={`All regions of ${service.name} go to revision ${to} at once.`}
      line={commandOf(service, "rollback", `--to ${to}`)}
      method="POST"
      url={urlOf(service, ":rollback", to)}
      done={done}
    />
  );
}

function Scale({ service, done }: Props) {
  const [typed, setTyped] = useState<{ min?: string; max?: string }>({});
  const texts = { min: String(service.min), max: String(service.max), ...typed };
  const [min, max] = [Number(texts.min), Number(texts.max)];
  const areWhole = Object.values(texts).every((text) => /^\d+$/.test(text));
  const isInvalid = !areWhole || min > max || max < 1 || max > mostReplicas;
  const field = (label: string, bound: "min" | "max") => (
    <label>
      {label}
      <input
        type="number"
        min={bound === "min" ? 0 : 1}
        max={mostReplicas}
        value={texts[bound]}
        aria-invalid={isInvalid}
        onChange={(event) => setTyped({ ...typed, [bound]: event.target.value })}
      />
    </label>
  );
  return (
    <Confirm
      word="Scale"
      question={`Each region runs this many replicas of ${service.name}, until its spec is submitted again.`}
      line={commandOf(service, "scale", `--min ${texts.min}`, `--max ${texts.max}`)}
      method="POST"
      url={urlOf(service, ":scale")}
      body={{ min, max }}
      isInvalid={isInvalid}
      done={() => {
        setTyped({});
        done();
      }}
    >
      <div className="filters">
        {field("At least", "min")}
        {field("At most", "max")}
      </div>
      {isInvalid && (
        <p className="refusal" role="alert">
          Give whole numbers: a maximum from 1 to {count(mostReplicas)}, and a minimum that is not above it.
        </p>
      )}
    </Confirm>
  );
}
