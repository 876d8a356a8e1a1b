import { useState } from "preact/hooks";
import { addressOf } from "../frame/route.js";
import { Confirm } from "../parts/dialog.js";
import { TextField } from "../parts/text-field.js";
import { save } from "./save.js";
import { fieldOf } from "./value.js";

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
  const run = async (): Promise<void> => {
    const outcome = await save(path, fieldOf(text), undefined);
    if (!outcome.isSaved) throw new Error(`${path} already exists. Edit it instead.`);
    location.hash = addressOf("keys", path);
    made();
  };
  return (
    <Confirm title="New key" action="Create" run={run} close={close}>
      <TextField label="Path" value={path} spellcheck={false} change={setPath} />
      <label>
        Value
        <textarea
          rows={6}
          value={text}
          spellcheck={false}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </label>
    </Confirm>
  );
}
