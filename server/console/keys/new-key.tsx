import { useState } from "preact/hooks";
import { addressOf } from "../frame/route.ts";
import { Confirm } from "../parts/dialog.tsx";
import { announce } from "../parts/notice.tsx";
import { TextField } from "../parts/text-field.tsx";
import { visibleName } from "../parts/visible-name.ts";
import { LineEndingField } from "./line-ending-field.tsx";
import { type LineEnding, lineEndingOf, withLineEndings } from "./line-endings.ts";
import { save } from "./save.ts";
import { useSyntaxCheck } from "./use-syntax-check.ts";
import { fieldOf, languageOf } from "./value.ts";

interface NewKeyProps {
  /** The currently selected directory. */
  readonly directory: string;
  readonly made: () => void;
  readonly close: () => void;
}

/** The dialog for creating a key. */
export function NewKey({ directory, made, close }: NewKeyProps) {
  const [path, setPath] = useState(directory === "/" ? "/" : `${directory}/`);
  const [text, setText] = useState("");
  // A text area turns every line ending into a line feed, so they are taken from the pasted text.
  const [pasted, setPasted] = useState("");
  const [ending, setEnding] = useState<LineEnding | undefined>();
  const paste = ({ clipboardData }: ClipboardEvent): void => {
    const next = clipboardData?.getData("text/plain") ?? "";
    if (next.includes("\n")) setPasted(next);
  };
  const { isChecked, syntaxError } = useSyntaxCheck(languageOf(text), text);
  const run = async (): Promise<void> => {
    const value = withLineEndings(text, ending ?? lineEndingOf(pasted), pasted);
    const outcome = await save(path, fieldOf(value), undefined);
    if (!outcome.isSaved) throw new Error(`${path} already exists. Edit it instead.`);
    location.hash = addressOf("keys", path);
    announce(`Saved ${visibleName(path)}.`);
    made();
  };
  return (
    <Confirm
      title="New key"
      action={syntaxError === undefined ? "Create" : "Create anyway"}
      isReady={isChecked}
      run={run}
      close={close}
    >
      <TextField label="Path" value={path} spellcheck={false} change={setPath} />
      <label>
        Value
        <textarea
          rows={6}
          value={text}
          spellcheck={false}
          onPaste={paste}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </label>
      {text.includes("\n") && <LineEndingField original={pasted} selected={ending} select={setEnding} />}
      {syntaxError !== undefined && <p class="banner risky">{syntaxError}</p>}
    </Confirm>
  );
}
