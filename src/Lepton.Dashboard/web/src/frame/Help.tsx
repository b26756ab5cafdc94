import { Dialog } from "./Dialog";
import { places } from "./places";

const keys: [string, string][] = [
  ["/", "Filter"],
  ["Ctrl K", "Jump to a page, job or task"],
  ["↑ ↓ ← →", "Move in a table or among nodes"],
  ["Enter", "Open"],
  ["Esc", "Close"],
  ["?", "This help"],
];

export function Help({ onClose }: { onClose: () => void }) {
  return (
    <Dialog title="Keyboard shortcuts" onClose={onClose}>
      <dl className="keys">
        {[...places.map((p): [string, string] => [`g ${p.key}`, p.title]), ...keys].map(([key, what]) => (
          <div key={key}>
            <dt>
              <kbd>{key}</kbd>
            </dt>
            <dd>{what}</dd>
          </div>
        ))}
      </dl>
      <button type="button" onClick={onClose}>
        Close
      </button>
    </Dialog>
  );
}
