import { useEffect, useRef, useState } from "preact/hooks";
import { messageOf } from "../api/request.ts";
import { Select } from "../parts/select.tsx";
import type { CodeEditor } from "./code-editor.ts";
import type { Draft } from "./draft.ts";
import { LineEndingField } from "./line-ending-field.tsx";
import { firstConflictIn, isMarked, markerWarning } from "./merge.ts";
import type { Language } from "./value.ts";

const languages: readonly (readonly [Language, string])[] = [
  ["json", "JSON"],
  ["yaml", "YAML"],
  ["text", "Plain text"],
];

interface ValueFormProps {
  /** After the first render, only `change` may alter its text. */
  readonly draft: Draft;
  /** The text of the draft's base. */
  readonly original: string;
  readonly hasChanges: boolean;
  readonly mustBeJson: boolean;
  readonly change: (edit: Partial<Omit<Draft, "base">>) => void;
  /** Called with the syntax error or a similar problem, if there is one. */
  readonly review: (syntaxError: string | undefined) => void;
  readonly cancel: () => void;
}

/** The editor of a value, with its toolbar. */
export function ValueForm(props: ValueFormProps) {
  const { draft, original, hasChanges, mustBeJson, change, review, cancel } = props;
  const { base, text, ending, language } = draft;
  const [editor, setEditor] = useState<CodeEditor | undefined>();
  const [syntaxError, setSyntaxError] = useState<string | undefined>();
  const [problem, setProblem] = useState<string | undefined>();
  const hasConflicts = isMarked(text, original);
  const host = useRef<HTMLDivElement>(null);
  useEffect(() => {
    let created: CodeEditor | undefined;
    import("./code-editor.ts").then(
      ({ CodeEditor }) => {
        if (host.current === null) return;
        created = new CodeEditor(host.current, {
          text,
          label: `Value of ${base.path}`,
          language,
          onChange: (edited) => {
            setProblem(undefined);
            change({ text: edited });
          },
          onProblem: setSyntaxError,
        });
        setEditor(created);
        if (hasConflicts) created.moveTo(firstConflictIn(text));
        // Take the focus only if nothing has it: selecting a key that has a draft must leave the focus in the
        // tree.
        if (document.activeElement === document.body) created.focus();
      },
      () => setProblem("The editor could not be loaded. Reload the page."),
    );
    return () => created?.destroy();
  }, []);
  const chooseLanguage = (chosen: Language): void => {
    change({ language: chosen });
    editor?.setLanguage(chosen);
  };
  const format = (): void => {
    try {
      if (language !== "text") editor?.format(language);
    } catch (thrown) {
      setProblem(messageOf(thrown));
    }
  };
  const warning = (): string | undefined => (draft.hadConflicts ? markerWarning(text, original) : undefined);
  return (
    <div class="editor">
      <div class="actions">
        {!mustBeJson && (
          <Select label="Syntax" options={languages} value={language} choose={chooseLanguage} />
        )}
        <LineEndingField
          original={original}
          selected={ending}
          select={(chosen) => change({ ending: chosen })}
        />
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
          disabled={hasConflicts || editor === undefined || !hasChanges}
          onClick={() => review(editor?.problem(language) ?? warning())}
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
