import { useState } from "react";
import { api, query } from "../live/ask";
import { useLive } from "../live/useLive";
import type { Job, Page } from "../live/wire";
import { StateChip } from "../parts/StateChip";
import { go } from "./address";
import { Dialog } from "./Dialog";
import { places } from "./places";

interface Target {
  name: string;
  note: string;
  path: string;
  state?: string;
}

/** Goes to a page, a job or a task by a part of its name or id. */
export function Jump({ onClose }: { onClose: () => void }) {
  const [text, setText] = useState("");
  const [chosen, setChosen] = useState(0);
  const wanted = text.trim();
  const isTask = /^[a-z0-9-]+\.[0-9A-Za-z]+\/\d+$/.test(wanted);
  const jobs = useLive<Page<Job>>(wanted && !isTask ? `${api}/jobs${query({ filter: `"${wanted.replaceAll('"', "")}"`, limit: 8 })}` : null, 0);
  const targets: Target[] = [
    ...(isTask ? [{ name: wanted, note: "Task", path: `/tasks/${wanted}` }] : []),
    ...places
      .filter((p) => p.title.toLowerCase().includes(wanted.toLowerCase()))
      .map((p) => ({ name: p.title, note: "Page", path: p.path })),
    ...(jobs.data?.items ?? []).map((j) => ({ name: j.name, note: j.id, path: `/jobs/${j.id}`, state: j.state })),
  ];
  const at = Math.min(chosen, Math.max(0, targets.length - 1));
  const open = (target: Target | undefined) => {
    if (!target) return;
    onClose();
    go(target.path);
  };

  return (
    <Dialog title="Jump to" onClose={onClose}>
      <input
        autoFocus
        className="wide"
        role="combobox"
        aria-label="Page, job name, or id"
        aria-expanded="true"
        aria-controls="targets"
        aria-activedescendant={targets[at] ? `target-${at}` : undefined}
        placeholder="A page, the name of a job, or an id"
        value={text}
        onChange={(event) => {
          setText(event.target.value);
          setChosen(0);
        }}
        onKeyDown={(event) => {
          if (event.key === "Enter") open(targets[at]);
          else if (event.key === "ArrowDown") setChosen(Math.min(at + 1, targets.length - 1));
          else if (event.key === "ArrowUp") setChosen(Math.max(at - 1, 0));
          else return;
          event.preventDefault();
        }}
      />
      <ul id="targets" role="listbox" aria-label="Results" className="targets">
        {targets.map((target, index) => (
          <li key={target.path} id={`target-${index}`} role="option" aria-selected={index === at} onClick={() => open(target)}>
            <span>{target.name}</span> {target.state && <StateChip state={target.state} />} <small>{target.note}</small>
          </li>
        ))}
      </ul>
      {targets.length === 0 && <p className="muted">No page or job matches.</p>}
    </Dialog>
  );
}
