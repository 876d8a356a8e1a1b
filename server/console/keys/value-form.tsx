import { useEffect, useRef, useState } from "preact/hooks";
import { messageOf } from "../api/request.js";
import { hasMarks } from "./changes.js";
import type { CodeEditor } from "./code-editor.js";
import { type LineEnding, lineEndingOf, withLineEndings, withLineFeeds } from "./line-endings.js";
import { type Language, languageOf } from "./value.js";

const languages: readonly (readonly [Language, string])[] = [
  ["json", "JSON"],
  ["yaml", "YAML"],
  ["text", "Plain text"],
];
const endings: readonly (readonly [LineEnding, string])[] = [
  ["lf", "LF"],
  ["crlf", "CRLF"],
  ["mixed", "Mixed (keep)"],
];

interface ValueFormProps {
  readonly path: string;
  /** The stored value. */
  readonly original: string;
  /** The edited value, with its real line endings. After the first render, only `change` may alter it. */
  readonly text: string;
  readonly mustBeJson: boolean;
  readonly change: (text: string) => void;
  /** Called with the syntax error, if there is one. */
  readonly review: (syntaxError: string | undefined) => void;
  readonly cancel: () => void;
}

/** The editor of a value, with its toolbar. */
export function ValueForm({ path, original, text, mustBeJson, change, review, cancel }: ValueFormProps) {
  const [language, setLanguage] = useState(() => (mustBeJson ? "json" : languageOf(original)));
  const [ending, setEnding] = useState(() => lineEndingOf(text));
  const [editor, setEditor] = useState<CodeEditor | undefined>();
  const [syntaxError, setSyntaxError] = useState<string | undefined>();
  const [problem, setProblem] = useState<string | undefined>();
  const host = useRef<HTMLDivElement>(null);
  const [initial] = useState(text);
  const onChange = useRef(change);
  onChange.current = (edited) => {
    setProblem(undefined);
    change(withLineEndings(edited, ending, initial));
  };
  useEffect(() => {
    let created: CodeEditor | undefined;
    import("./code-editor.js").then(
      ({ CodeEditor }) => {
        if (host.current === null) return;
        created = new CodeEditor(host.current, {
          text: withLineFeeds(initial),
          label: `Value of ${path}`,
          language,
          onChange: (edited) => onChange.current(edited),
          onProblem: setSyntaxError,
        });
        setEditor(created);
        // Take the focus only if nothing has it: selecting a key that has a draft must leave the focus in the
        // tree.
        if (document.activeElement === document.body) created.focus();
      },
      () => setProblem("The editor could not be loaded. Reload the page."),
    );
    return () => created?.destroy();
  }, []);
  const chooseLanguage = (chosen: Language): void => {
    setLanguage(chosen);
    editor?.setLanguage(chosen);
  };
  const chooseEnding = (chosen: LineEnding): void => {
    setEnding(chosen);
    change(withLineEndings(withLineFeeds(text), chosen, initial));
  };
  const format = (): void => {
    try {
      if (language !== "text") editor?.format(language);
    } catch (thrown) {
      setProblem(messageOf(thrown));
    }
  };
  const hasConflicts = hasMarks(text) && !hasMarks(original);
  const offered = endings.filter(([name]) => name !== "mixed" || lineEndingOf(initial) === "mixed");
  return (
    <div class="editor">
      <div class="actions">
        {!mustBeJson && (
          <Select label="Syntax" options={languages} value={language} choose={chooseLanguage} />
        )}
        <Select label="Line endings" options={offered} value={ending} choose={chooseEnding} />
        <button type="button" disabled={language === "text" || editor === undefined} onClick={format}>
          Format
        </button>
      </div>
      <div ref={host} class="code" />
      {hasConflicts && (
        <p class="banner risky">Resolve the conflicts between the markers, and delete the markers.</p>
      )}
      <p class="problem" aria-live="polite">
        {problem ?? (hasConflicts ? undefined : syntaxError)}
      </p>
      <div class="actions">
        <button
          type="button"
          class="main"
          disabled={hasConflicts || editor === undefined || text === original}
          onClick={() => review(editor?.problem(language))}
        >
          Review changes…
        </button>
        <button type="button" onClick={cancel}>
          Cancel
        </button>
      </div>
    </div>
  );
}

interface SelectProps<Name> {
  readonly label: string;
  readonly options: readonly (readonly [name: Name, title: string])[];
  readonly value: Name;
  readonly choose: (name: Name) => void;
}

function Select<Name extends string>({ label, options, value, choose }: SelectProps<Name>) {
  return (
    <label class="against">
      {label}
      <select
        value={value}
        onChange={(event) => choose(options[event.currentTarget.selectedIndex]?.[0] ?? value)}
      >
        {options.map(([name, title]) => (
          <option key={name} value={name}>
            {title}
          </option>
        ))}
      </select>
    </label>
  );
}
