import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Entry } from "../api/messages.ts";
import { messageOf } from "../api/request.ts";
import { Alert } from "../parts/alert.tsx";
import { Difference } from "./difference.tsx";
import { type Draft, rebase, savedText, textIn } from "./draft.ts";
import { useSyntaxCheck } from "./use-syntax-check.ts";

interface ConflictProps {
  readonly draft: Draft;
  /** The key as another client left it; undefined if it was deleted. */
  readonly current: Entry | undefined;
  /** Replaces the current value with a draft. */
  readonly write: (draft: Draft) => Promise<void>;
  /** Returns to the editor with a draft. */
  readonly resume: (draft: Draft) => void;
  readonly discard: () => void;
}

/** Shows a change that another client made during an edit, and the ways to go on. */
export function Conflict({ draft, current, write, resume, discard }: ConflictProps) {
  const [problem, setProblem] = useState<string | undefined>();
  const [isBusy, setBusy] = useState(false);
  const section = useRef<HTMLElement>(null);
  useLayoutEffect(() => section.current?.focus(), [current, problem]);
  const rebased = useMemo(() => rebase(draft, current), [draft, current]);
  const merged = rebased?.hasConflicts === false ? rebased.draft : undefined;
  const { isChecked, syntaxError } = useSyntaxCheck(merged?.language ?? "text", merged?.text ?? "");
  const theirs = current && textIn(current);
  const send = async (written: Draft): Promise<void> => {
    setBusy(true);
    setProblem(undefined);
    await write(written).catch((thrown: unknown) => setProblem(messageOf(thrown)));
    setBusy(false);
  };
  return (
    <section ref={section} class="conflict" aria-label="Edit conflict" tabIndex={-1}>
      <p class="banner risky" role="alert">
        <strong>The key {current === undefined ? "was deleted" : "changed"} while you were editing.</strong>{" "}
        {current?.user !== undefined && `${current.user} changed it. `}Your changes have not been saved yet.
      </p>
      {current !== undefined && theirs === undefined && <p class="hint">The current value is binary.</p>}
      {theirs !== undefined && (
        <>
          <h3>Current value compared with yours</h3>
          <Difference before={theirs} after={savedText(draft)} />
        </>
      )}
      {theirs !== undefined && merged !== undefined && (
        <>
          <h3>Current value compared with the merged one</h3>
          <Difference before={theirs} after={savedText(merged)} />
        </>
      )}
      {syntaxError !== undefined && (
        <p class="banner risky">
          <strong>The merged value needs editing.</strong> {syntaxError}
        </p>
      )}
      <Alert problem={problem} />
      <div class="actions">
        {merged !== undefined && (
          <button
            type="button"
            class="main"
            disabled={isBusy || !isChecked || syntaxError !== undefined}
            onClick={() => void send(merged)}
          >
            Save merged value
          </button>
        )}
        <button type="button" disabled={isBusy} onClick={() => resume(rebased?.draft ?? draft)}>
          {rebased?.hasConflicts === true ? "Resolve conflicts" : "Continue editing"}
        </button>
        <button type="button" class="danger" disabled={isBusy} onClick={() => void send(draft)}>
          {current === undefined ? "Recreate with my value" : "Overwrite with my value"}
        </button>
        <button type="button" disabled={isBusy} onClick={discard}>
          Discard my changes
        </button>
      </div>
    </section>
  );
}
