import { useEffect, useMemo, useState } from "preact/hooks";
import type { Entry } from "../api/messages.js";
import { messageOf } from "../api/request.js";
import { useFocusAfter } from "../parts/use-focus.js";
import { hasMarks, marked, merged } from "./changes.js";
import { Difference } from "./difference.js";
import { draftOf, keepDraft } from "./drafts.js";
import { save } from "./save.js";
import { bytesOf, fieldOf, isJson, textOf, withLineEndsOf } from "./value.js";

interface EditorProps {
  /** The key when the editing began. */
  readonly entry: Entry;
  readonly done: () => void;
}

/**
 * Edits a value, from where somebody left it. What somebody else wrote meanwhile is never overwritten unseen.
 */
export function Editor({ entry, done: left }: EditorProps) {
  const draft = draftOf(entry.path);
  const [base, setBase] = useState(draft?.base ?? entry);
  const [text, setText] = useState(draft?.text ?? editable(entry));
  const [other, setOther] = useState<{ readonly current: Entry | undefined } | undefined>();
  const [problem, setProblem] = useState<string | undefined>();
  const [isBusy, setBusy] = useState(false);

  const field = useFocusAfter<HTMLTextAreaElement>(problem ?? other);
  const conflict = useFocusAfter<HTMLElement>(problem ?? other);

  const original = useMemo(() => editable(base), [base]);
  useEffect(() => {
    keepDraft(entry.path, text === original ? undefined : { base, text });
  }, [entry.path, base, original, text]);
  const done = (): void => {
    keepDraft(entry.path, undefined);
    left();
  };
  const send = async (value: string, seen: Entry | undefined): Promise<void> => {
    setBusy(true);
    setProblem(undefined);
    try {
      const outcome = await save(entry.path, fieldOf(value), seen);
      if (outcome.isSaved) done();
      else {
        setText(value);
        setOther(outcome);
      }
    } catch (thrown) {
      setProblem(messageOf(thrown));
    } finally {
      setBusy(false);
    }
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    void send(text, base);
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
      <section ref={conflict} class="conflict" aria-label="Somebody else was faster" tabIndex={-1}>
        <p class="banner risky" role="alert">
          <strong>{current === undefined ? "This key was deleted" : "Somebody else was faster"}.</strong>{" "}
          {current?.user !== undefined && `${current.user} changed it. `}Nothing was saved, and nothing is
          lost.
        </p>
        {current !== undefined && theirs === undefined && <p class="hint">Theirs is no text.</p>}
        {theirs !== undefined && (
          <>
            <h3>From theirs to yours</h3>
            <Difference before={theirs} after={text} />
          </>
        )}
        {theirs !== undefined && both !== undefined && (
          <>
            <h3>Both changes together</h3>
            <Difference before={theirs} after={both} />
          </>
        )}
        {problem !== undefined && <p class="problem">{problem}</p>}
        <div class="actions">
          {both !== undefined && (
            <button type="button" class="main" disabled={isBusy} onClick={() => void send(both, current)}>
              Save both together
            </button>
          )}
          {current !== undefined && (
            <button type="button" onClick={() => goOn(open ?? text)}>
              {both === undefined && open !== undefined ? "Merge by hand" : "Go on editing"}
            </button>
          )}
          <button type="button" class="danger" disabled={isBusy} onClick={() => void send(text, current)}>
            {current === undefined ? "Create it again with mine" : "Replace theirs with mine"}
          </button>
          <button type="button" onClick={done}>
            Drop mine
          </button>
        </div>
      </section>
    );
  }
  const isBroken = isJson(original) && !isJson(text);
  const isUndecided = hasMarks(text) && !hasMarks(original);
  return (
    <form onSubmit={submit} class="editor">
      <textarea
        ref={field}
        aria-label={`Value of ${entry.path}`}
        value={text}
        spellcheck={false}
        rows={Math.min(28, Math.max(6, text.split("\n").length + 1))}
        onInput={(event) => setText(withLineEndsOf(original, event.currentTarget.value))}
      />
      {isUndecided ? (
        <p class="banner risky">
          Both changed the lines between the marks. Keep what is right, and delete the marks.
        </p>
      ) : (
        isBroken && <p class="hint">It was JSON, and is not any more.</p>
      )}
      {problem !== undefined && (
        <p class="problem" role="alert">
          {problem}
        </p>
      )}
      <div class="actions">
        <button type="submit" class="main" disabled={isBusy || isUndecided}>
          {isBusy ? "Saving…" : "Save"}
        </button>
        <button type="button" onClick={done}>
          Cancel
        </button>
      </div>
    </form>
  );
}

/** A value as somebody edits it. */
function editable({ value }: Entry): string {
  return textOf(bytesOf(value)) ?? "";
}
