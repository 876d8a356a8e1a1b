import { useEffect, useMemo, useState } from "preact/hooks";
import type { Entry } from "../api/messages.js";
import { messageOf } from "../api/request.js";
import { Confirm } from "../parts/dialog.js";
import { useFocusAfter } from "../parts/use-focus.js";
import { marked, merged } from "./changes.js";
import { Difference } from "./difference.js";
import { draftOf, keepDraft } from "./drafts.js";
import { NoteField, noteIn } from "./note-field.js";
import { save } from "./save.js";
import { bytesOf, fieldOf, textOf } from "./value.js";
import { ValueForm } from "./value-form.js";

interface EditorProps {
  /** The key's entry at the time editing began. */
  readonly entry: Entry;
  /** The configuration that the key belongs to; "" for none. */
  readonly configuration: string;
  readonly done: () => void;
}

/** Edits a value, or resumes its draft. A concurrent change is never overwritten without being shown. */
export function Editor({ entry, configuration, done: left }: EditorProps) {
  const draft = draftOf(entry.path);
  const [base, setBase] = useState(draft?.base ?? entry);
  const [text, setText] = useState(draft?.text ?? editable(entry));
  const [other, setOther] = useState<{ readonly current: Entry | undefined } | undefined>();
  const [problem, setProblem] = useState<string | undefined>();
  const [isBusy, setBusy] = useState(false);

  const [review, setReview] = useState<{ readonly syntaxError: string | undefined } | undefined>();
  const [note, setNote] = useState("");
  const conflict = useFocusAfter<HTMLElement>(problem ?? other);

  const original = useMemo(() => editable(base), [base]);
  useEffect(() => {
    keepDraft(entry.path, text === original ? undefined : { base, text });
  }, [entry.path, base, original, text]);
  const done = (): void => {
    keepDraft(entry.path, undefined);
    left();
  };
  const write = async (value: string, seen: Entry | undefined, withNote: string): Promise<void> => {
    const outcome = await save(entry.path, fieldOf(value), seen, withNote);
    if (outcome.isSaved) return done();
    setText(value);
    setNote(withNote);
    setOther(outcome);
  };
  const send = async (value: string, seen: Entry | undefined): Promise<void> => {
    setBusy(true);
    setProblem(undefined);
    await write(value, seen, note).catch((thrown: unknown) => setProblem(messageOf(thrown)));
    setBusy(false);
  };
  if (other !== undefined) {
    const { current } = other;
    const theirs = current === undefined ? undefined : textOf(bytesOf(current.value));
    const both = theirs === undefined ? undefined : merged(text, original, theirs);
    const open = theirs === undefined ? undefined : (both ?? marked(text, original, theirs));
    const goOn = (next: string): void => {
      if (current !== undefined) setBase(current);
      setText(next);
      setOther(undefined);
    };
    return (
      <section ref={conflict} class="conflict" aria-label="Edit conflict" tabIndex={-1}>
        <p class="banner risky" role="alert">
          <strong>
            {current === undefined
              ? "The key was deleted while you were editing"
              : "The key changed while you were editing"}
            .
          </strong>{" "}
          {current?.user !== undefined && `${current.user} changed it. `}Your changes have not been saved yet.
        </p>
        {current !== undefined && theirs === undefined && <p class="hint">The current value is binary.</p>}
        {theirs !== undefined && (
          <>
            <h3>Current value compared with yours</h3>
            <Difference before={theirs} after={text} />
          </>
        )}
        {theirs !== undefined && both !== undefined && (
          <>
            <h3>Current value compared with the merged one</h3>
            <Difference before={theirs} after={both} />
          </>
        )}
        {problem !== undefined && <p class="problem">{problem}</p>}
        <div class="actions">
          {both !== undefined && (
            <button type="button" class="main" disabled={isBusy} onClick={() => void send(both, current)}>
              Save merged value
            </button>
          )}
          {current !== undefined && (
            <button type="button" onClick={() => goOn(open ?? text)}>
              {both === undefined && open !== undefined ? "Resolve conflicts" : "Continue editing"}
            </button>
          )}
          <button type="button" class="danger" disabled={isBusy} onClick={() => void send(text, current)}>
            {current === undefined ? "Recreate with my value" : "Overwrite with my value"}
          </button>
          <button type="button" onClick={done}>
            Discard my changes
          </button>
        </div>
      </section>
    );
  }
  const isDocument = configuration !== "";
  return (
    <>
      <ValueForm
        path={entry.path}
        original={original}
        text={text}
        mustBeJson={isDocument}
        change={setText}
        review={(syntaxError) => setReview({ syntaxError })}
        cancel={done}
      />
      {review !== undefined && (
        <Confirm
          title="Review changes"
          action={isDocument ? "Publish" : review.syntaxError === undefined ? "Save" : "Save anyway"}
          isReady={!isDocument || review.syntaxError === undefined}
          run={(fields) => write(text, base, noteIn(fields))}
          close={() => setReview(undefined)}
        >
          <Difference before={original} after={text} />
          {review.syntaxError !== undefined && <p class="banner risky">{review.syntaxError}</p>}
          {isDocument && (
            <>
              <p>
                This key belongs to the configuration <code>{configuration}</code>. The change is validated
                before it is published.
              </p>
              <NoteField />
            </>
          )}
        </Confirm>
      )}
    </>
  );
}

/** The text of a value for the editor. */
function editable({ value }: Entry): string {
  return textOf(bytesOf(value)) ?? "";
}
