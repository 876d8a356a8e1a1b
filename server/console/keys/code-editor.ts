// CodeMirror and the parsers are larger than the rest of the console, so this module is loaded on demand.
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { json } from "@codemirror/lang-json";
import { yaml } from "@codemirror/lang-yaml";
import { bracketMatching, HighlightStyle, indentOnInput, syntaxHighlighting } from "@codemirror/language";
import { linter } from "@codemirror/lint";
import { Compartment, EditorState, type Extension } from "@codemirror/state";
import { EditorView, highlightSpecialChars, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { withLineFeeds } from "./line-endings.ts";
import { formatted, syntaxProblem } from "./syntax.ts";
import type { Language } from "./value.ts";

/** Milliseconds after the last keystroke at which the text is validated. */
const VALIDATION_DELAY_MS = 300;

const highlighting = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.propertyName)], color: "var(--accent)" },
  { tag: tags.string, color: "var(--fine)" },
  { tag: [tags.number, tags.bool, tags.null, tags.keyword, tags.labelName], color: "var(--risky)" },
  { tag: [tags.comment, tags.meta], color: "var(--soft)", fontStyle: "italic" },
]);

const theme = EditorView.theme({
  "&": { maxHeight: "60vh", border: "1px solid var(--line)", borderRadius: "7px", background: "var(--card)" },
  "&.cm-focused": { outline: "2px solid var(--accent)" },
  ".cm-scroller": { fontFamily: "var(--mono)", fontSize: "12.5px", lineHeight: "1.55", borderRadius: "7px" },
  ".cm-content": { minHeight: "160px", caretColor: "var(--text)" },
  ".cm-gutters": { background: "var(--inset)", color: "var(--soft)", border: "0" },
  ".cm-specialChar": { color: "var(--wrong)" },
  // CodeMirror's default error underline is a data URL image, which the content security policy forbids.
  ".cm-lintRange-error": { backgroundImage: "none", textDecoration: "underline wavy var(--wrong)" },
  ".cm-tooltip": { background: "var(--card)", border: "1px solid var(--line)" },
});

/**
 * Replaces the selection with typed text. The browser's default handling copies the selection's color into an
 * inline style, which violates the content security policy.
 */
const typingOverSelection = EditorView.domEventHandlers({
  beforeinput(event, view) {
    const shadowRoots = view.root instanceof ShadowRoot ? [view.root] : [];
    // Older browsers lack `getComposedRanges`, so they keep their default input handling.
    const [range] = document.getSelection()?.getComposedRanges?.({ shadowRoots }) ?? [];
    if (event.inputType !== "insertText" || event.data === null || range?.collapsed !== false) return false;
    // The DOM contains only the visible lines of a long selection, while the editor state may not yet reflect
    // a new selection.
    const { main } = view.state.selection;
    const from = main.empty ? view.posAtDOM(range.startContainer, range.startOffset) : main.from;
    const to = main.empty ? view.posAtDOM(range.endContainer, range.endOffset) : main.to;
    const changes = { from, to, insert: event.data };
    view.dispatch({ changes, selection: { anchor: from + event.data.length }, userEvent: "input.type" });
    return true;
  },
});

export interface CodeEditorOptions {
  /** Lines end with line feeds only. */
  readonly text: string;
  readonly label: string;
  readonly language: Language;
  readonly onChange: (text: string) => void;
  /** Called after each validation; with undefined if the text is valid. */
  readonly onProblem: (message: string | undefined) => void;
}

/** A CodeMirror editor inside an element. */
export class CodeEditor {
  readonly #view: EditorView;
  readonly #syntax = new Compartment();
  readonly #onProblem: CodeEditorOptions["onProblem"];

  constructor(host: HTMLElement, { text, label, language, onChange, onProblem }: CodeEditorOptions) {
    this.#onProblem = onProblem;
    // In a shadow root CodeMirror uses a constructed style sheet. Elsewhere it adds a <style> element, which
    // the content security policy forbids.
    const root = host.attachShadow({ mode: "open" });
    this.#view = new EditorView({
      root,
      parent: root,
      doc: text,
      extensions: [
        // A carriage return without a line feed is a character of the value, not a line break.
        EditorState.lineSeparator.of("\n"),
        EditorView.clipboardInputFilter.of(withLineFeeds),
        EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" }),
        EditorView.lineWrapping,
        typingOverSelection,
        EditorView.updateListener.of(({ docChanged, state }) => docChanged && onChange(state.doc.toString())),
        [lineNumbers(), history(), highlightSpecialChars(), bracketMatching(), indentOnInput()],
        [keymap.of([...defaultKeymap, ...historyKeymap]), syntaxHighlighting(highlighting), theme],
        this.#syntax.of(this.#extensionsFor(language)),
      ],
    });
  }

  setLanguage(language: Language): void {
    this.#view.dispatch({ effects: this.#syntax.reconfigure(this.#extensionsFor(language)) });
  }

  /** Formats the text as one step that can be undone. Throws an Error if the text is invalid. */
  format(language: Exclude<Language, "text">): void {
    const { doc } = this.#view.state;
    this.#view.dispatch({
      changes: { from: 0, to: doc.length, insert: formatted(language, doc.toString()) },
    });
  }

  /** Returns the first syntax error in the current text, if any. */
  problem(language: Language): string | undefined {
    return syntaxProblem(language, this.#view.state.doc.toString())?.message;
  }

  /** Puts the cursor at an offset of the text, and scrolls there. */
  moveTo(anchor: number): void {
    this.#view.dispatch({
      selection: { anchor },
      effects: EditorView.scrollIntoView(anchor, { y: "center" }),
    });
  }

  focus(): void {
    this.#view.focus();
  }

  destroy(): void {
    this.#view.destroy();
  }

  #extensionsFor(language: Language): Extension {
    const validation = linter(
      ({ state: { doc } }) => {
        const problem = syntaxProblem(language, doc.toString());
        this.#onProblem(problem?.message);
        if (problem === undefined) return [];
        const to = Math.min(problem.at + 1, doc.length);
        return [{ from: Math.max(0, to - 1), to, severity: "error", message: problem.message }];
      },
      { delay: VALIDATION_DELAY_MS },
    );
    return [language === "json" ? json() : language === "yaml" ? yaml() : [], validation];
  }
}
