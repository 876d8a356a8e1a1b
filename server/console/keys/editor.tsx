import { useEffect, useMemo, useState } from "preact/hooks";
import type { Entry } from "../api/messages.ts";
import { Confirm } from "../parts/dialog.tsx";
import { announce } from "../parts/notice.tsx";
import { visibleName } from "../parts/visible-name.ts";
import { Conflict } from "./conflict.tsx";
import { Difference } from "./difference.tsx";
import { type Draft, isChanged, newDraft, rebase, savedText, textIn } from "./draft.ts";
import { draftOf, keepDraft } from "./drafts.ts";
import { NoteField, noteIn } from "./note-field.tsx";
import { recreate, save } from "./save.ts";
import { fieldOf } from "./value.ts";
import { ValueForm } from "./value-form.tsx";

interface EditorProps {
  /** The key's entry at the time editing began. */
  readonly entry: Entry;
  /** The configuration that the key belongs to; "" for none. */
  readonly configuration: string;
  readonly done: () => void;
}

/** Edits a value, or resumes its draft. A concurrent change is never overwritten without being shown. */
export function Editor({ entry, configuration, done: left }: EditorProps) {
  const { path } = entry;
  const isDocument = configuration !== "";
  const [draft, setDraft] = useState(
    (): Draft => draftOf(path) ?? { ...newDraft(entry), ...(isDocument && { language: "json" }) },
  );
  const [conflict, setConflict] = useState<
    { readonly current: Entry | undefined; readonly note: string } | undefined
  >();
  const [review, setReview] = useState<{ readonly syntaxError: string | undefined } | undefined>();
  const original = useMemo(() => textIn(draft.base) ?? "", [draft.base]);
  const hasChanges = useMemo(() => isChanged(draft), [draft]);
  useEffect(() => keepDraft(path, hasChanges ? draft : undefined), [path, draft, hasChanges]);

  const done = (): void => {
    keepDraft(path, undefined);
    left();
  };
  // A rejected save leaves the draft and its base as they are, also if it wrote a merged value.
  const write = async (written: Draft, seen: Entry | undefined, note: string): Promise<void> => {
    const value = fieldOf(savedText(written));
    const outcome = await (seen === undefined
      ? recreate(written.base, value, note)
      : save(path, value, seen, note));
    if (outcome.isSaved) announce(`${isDocument ? "Published" : "Saved"} ${visibleName(path)}.`);
    else {
      const rebased = rebase(draft, outcome.current);
      if (rebased === undefined || isChanged(rebased.draft))
        return setConflict({ current: outcome.current, note });
      announce(`${visibleName(path)} has changed, and already contains your edit.`);
    }
    done();
  };
  if (conflict !== undefined) {
    const { current, note } = conflict;
    const resume = (next: Draft): void => {
      setDraft(next);
      setConflict(undefined);
    };
    return (
      <Conflict
        draft={draft}
        current={current}
        write={(written) => write(written, current, note)}
        resume={resume}
        discard={done}
      />
    );
  }
  return (
    <>
      <ValueForm
        draft={draft}
        original={original}
        hasChanges={hasChanges}
        mustBeJson={isDocument}
        change={(edit) => setDraft((before) => ({ ...before, ...edit }))}
        review={(syntaxError) => setReview({ syntaxError })}
        cancel={() => (!hasChanges || confirm("Discard your changes?")) && done()}
      />
      {review !== undefined && (
        <Confirm
          title="Review changes"
          action={isDocument ? "Publish" : review.syntaxError === undefined ? "Save" : "Save anyway"}
          isReady={!isDocument || review.syntaxError === undefined}
          run={(fields) => write(draft, draft.base, noteIn(fields))}
          close={() => setReview(undefined)}
        >
          <Difference before={original} after={savedText(draft)} />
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
