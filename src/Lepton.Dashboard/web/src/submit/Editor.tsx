import {
  autocompletion,
  type Completion,
  type CompletionContext,
  closeBrackets,
  closeBracketsKeymap,
  completionKeymap,
  startCompletion,
} from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { HighlightStyle, indentOnInput, syntaxHighlighting } from "@codemirror/language";
import { type Diagnostic, lintGutter, setDiagnostics } from "@codemirror/lint";
import { EditorState } from "@codemirror/state";
import { drawSelection, EditorView, highlightActiveLine, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { useEffect, useLayoutEffect, useRef } from "react";
import type { Fault } from "../live/wire";
import { placeAt } from "./place";
import { namesAt, type Schema, valuesAt } from "./schema";

export interface Place {
  line: number;
  column: number;
}

interface Props {
  text: string;
  change: (text: string) => void;
  schema: Schema | undefined;
  faults: Fault[];
  /** Where the cursor goes, each time that it is another object. */
  goTo: Place | undefined;
}

const look = EditorView.theme({
  "&": {
    height: "100%",
    fontSize: "13px",
    color: "var(--text)",
    backgroundColor: "var(--page)",
    borderRadius: "6px",
    border: "1px solid var(--line)",
  },
  "&.cm-focused": { outline: "2px solid var(--accent)", outlineOffset: "1px" },
  ".cm-scroller": {
    fontFamily: 'ui-monospace, "DejaVu Sans Mono", monospace',
    lineHeight: "1.55",
    minHeight: "var(--editor-height)",
  },
  ".cm-content": { caretColor: "var(--text)" },
  ".cm-cursor": { borderLeftColor: "var(--text)" },
  ".cm-gutters": { backgroundColor: "var(--page)", color: "var(--muted)", border: "0" },
  ".cm-activeLine": { backgroundColor: "color-mix(in srgb, var(--off-back) 45%, transparent)" },
  "&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground": {
    backgroundColor: "color-mix(in srgb, var(--accent) 30%, transparent)",
  },
  ".cm-tooltip": {
    backgroundColor: "var(--panel)",
    color: "var(--text)",
    border: "1px solid var(--line)",
    borderRadius: "6px",
    fontSize: "12px",
  },
  ".cm-tooltip-autocomplete ul li[aria-selected]": { backgroundColor: "var(--accent)", color: "var(--on-accent)" },
  ".cm-completionInfo": { maxWidth: "340px", padding: "6px 10px" },
  ".cm-completionDetail": { color: "inherit", fontStyle: "normal" },
  ".cm-diagnostic": { borderLeftColor: "var(--bad)", padding: "6px 10px" },
});

const colours = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.propertyName)], color: "var(--accent)" },
  { tag: [tags.comment, tags.punctuation, tags.separator], color: "var(--muted)" },
  { tag: [tags.string, tags.content], color: "var(--text)" },
  { tag: [tags.number, tags.bool], color: "var(--good)" },
]);

/** What the schema allows where the cursor stands. */
function offer(context: CompletionContext, schema: Schema | undefined) {
  if (!schema) return null;
  const { doc } = context.state;
  const line = doc.lineAt(context.pos);
  const before = line.text.slice(0, context.pos - line.from);
  const [word = ""] = /[^\s{}[\],:]*$/.exec(before) ?? [];
  const place = placeAt([...doc.iterLines(1, line.number), before]);
  if (!context.explicit && word === "" && !(place.isName === false && /:\s$/.test(before))) return null;
  const isOnLine = /[{[]/.test(before);
  const indent = " ".repeat(before.length - word.length + 2);
  const options = place.isName
    ? namesAt(schema, place.path).map((name): Completion => ({
        label: name.text,
        type: "property",
        boost: name.isNeeded ? 1 : 0,
        apply: name.isOpen && !isOnLine ? `${name.text}:\n${indent}` : `${name.text}: `,
        ...(name.isNeeded ? { detail: "needed" } : {}),
        ...(name.about ? { info: name.about } : {}),
      }))
    : valuesAt(schema, place.path).map((value): Completion => ({
        label: value.text,
        type: "constant",
        ...(value.about ? { detail: value.about } : {}),
      }));
  return options.length > 0 ? { from: context.pos - word.length, options, validFor: /^[\w.-]*$/ } : null;
}

/**
 * Writes YAML. It lives in a shadow root: there its styles are objects instead of elements, which the page's rules against
 * foreign styles allow.
 */
export function Editor(props: Props) {
  const host = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView | null>(null);
  const now = useRef(props);
  now.current = props;

  useLayoutEffect(() => {
    const root = host.current!.shadowRoot ?? host.current!.attachShadow({ mode: "open" });
    view.current = new EditorView({
      parent: root,
      root,
      state: EditorState.create({
        doc: now.current.text,
        extensions: [
          lineNumbers(),
          lintGutter(),
          history(),
          drawSelection(),
          indentOnInput(),
          closeBrackets(),
          highlightActiveLine(),
          yaml(),
          EditorView.lineWrapping,
          syntaxHighlighting(colours),
          look,
          autocompletion({ override: [(context) => offer(context, now.current.schema)], icons: false }),
          // Tab leaves the editor, as it leaves every other field.
          keymap.of([
            ...closeBracketsKeymap,
            ...completionKeymap,
            ...defaultKeymap,
            ...historyKeymap,
            { key: "Alt-Enter", run: startCompletion },
          ]),
          EditorView.contentAttributes.of({ "aria-label": "Spec of the job, in YAML" }),
          EditorView.updateListener.of(
            (update) => update.docChanged && now.current.change(update.state.doc.toString()),
          ),
        ],
      }),
    });
    return () => view.current?.destroy();
  }, []);

  // A deferred effect could run after the next keystroke, and replace it with the older text.
  useLayoutEffect(() => {
    const editor = view.current!;
    if (editor.state.doc.toString() !== props.text)
      editor.dispatch({ changes: { from: 0, to: editor.state.doc.length, insert: props.text } });
  }, [props.text]);

  useEffect(() => {
    const { state } = view.current!;
    const found = props.faults.flatMap((fault): Diagnostic[] => {
      const from = positionOf(state, fault);
      const word = /^[^\s:,{}[\]]+/.exec(state.sliceDoc(from, state.doc.lineAt(from).to))?.[0] ?? "";
      return fault.line
        ? [
            {
              from,
              to: from + word.length,
              severity: "error",
              message: [fault.message, fault.hint].filter(Boolean).join(" "),
            },
          ]
        : [];
    });
    view.current!.dispatch(setDiagnostics(state, found));
  }, [props.faults]);

  useEffect(() => {
    if (!props.goTo) return;
    view.current!.dispatch({
      selection: { anchor: positionOf(view.current!.state, props.goTo) },
      scrollIntoView: true,
    });
    view.current!.focus();
  }, [props.goTo]);

  return <div ref={host} className="editor" />;
}

function positionOf(state: EditorState, place: { line?: number; column?: number }): number {
  const line = state.doc.line(Math.min(Math.max(1, place.line ?? 1), state.doc.lines));
  return Math.min(line.to, line.from + (place.column ?? 1) - 1);
}
