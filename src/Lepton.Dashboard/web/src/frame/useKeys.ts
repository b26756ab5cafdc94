import { useEffect } from "react";
import { go } from "./address";
import { places } from "./places";

// The spec editor is in a shadow root, so only the event's composed path names it.
const isTyping = (target: EventTarget | undefined) =>
  target instanceof HTMLElement && (target.isContentEditable || /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName));

/** Keys that work on every page: `g` and a letter, `/` for the filter, Ctrl-K to jump, `?` for help. */
export function useKeys(openJump: () => void, openHelp: () => void): void {
  useEffect(() => {
    let waitsForPlace = false;
    const press = (event: KeyboardEvent) => {
      if ((event.ctrlKey || event.metaKey) && event.key.toLowerCase() === "k") {
        event.preventDefault();
        openJump();
        return;
      }
      if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event.composedPath()[0])) return;
      if (document.querySelector("dialog[open]")) return;
      if (waitsForPlace) {
        waitsForPlace = false;
        const place = places.find((p) => p.key === event.key);
        if (place) go(place.path);
        return;
      }
      if (event.key === "g") waitsForPlace = true;
      else if (event.key === "?") openHelp();
      else if (event.key === "/") {
        const filter = document.querySelector<HTMLElement>("[data-filter]");
        if (!filter) return;
        event.preventDefault();
        filter.focus();
      }
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, [openJump, openHelp]);
}
