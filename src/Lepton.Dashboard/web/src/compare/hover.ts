import { useSyncExternalStore } from "react";

let hovered: string | undefined;
const listeners = new Set<() => void>();

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Lights up one task in all charts. Only the parts that show it are drawn again. */
export function hover(task: string | undefined): void {
  if (task === hovered) return;
  hovered = task;
  for (const listener of listeners) listener();
}

export const useHovered = () => useSyncExternalStore(subscribe, () => hovered);

export const hovering = (task: string) => ({
  onPointerEnter: () => hover(task),
  onPointerLeave: () => hover(undefined),
});
