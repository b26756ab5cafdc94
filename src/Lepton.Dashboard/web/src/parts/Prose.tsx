/** A message of the server. What it puts in backticks is shown as code. */
export function Prose({ text }: { text: string | undefined }) {
  return (text ?? "").split(/`([^`]+)`/).map((part, at) => (at % 2 === 1 ? <code key={at}>{part}</code> : part));
}
