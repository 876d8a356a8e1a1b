import { useEffect, useState } from "preact/hooks";
import { messageOf } from "../api/request.js";
import { Advice } from "../parts/advice.js";
import { Confirm } from "../parts/dialog.js";
import { count, counted } from "../parts/quantity.js";
import { visibleName } from "../parts/visible-name.js";
import { exported } from "./export-keys.js";
import { type ExportedKey, exportedKeys } from "./exported-key.js";
import { type DueKey, dueKeys, write } from "./import-plan.js";
import { versionNumbering } from "./version-paths.js";

/** The maximum file size in bytes, and the number of keys listed in the preview. */
const FILE_BYTES_MAX = 67_108_864;
const NAMED = 12;

interface Plan {
  readonly due: readonly DueKey[];
  readonly same: number;
  readonly leased: number;
  /** The paths of keys that may record the progress of a recipe. */
  readonly held: readonly string[];
}

/** A deletion to undo: the keys at and below a path are restored to their state before a revision. */
export interface Deletion {
  readonly path: string;
  readonly revision: number;
  /** Set if the user chose the revision, so that the keys may have changed in any way since. */
  readonly isTimeTravel?: true;
}

interface ImportKeysProps {
  /** If set, restores the keys of this deletion instead of importing a file. */
  readonly deletion?: Deletion;
  readonly made: () => void;
  readonly close: () => void;
}

/** Imports a file or restores deleted keys, after previewing which keys are new or different. */
export function ImportKeys({ deletion, made, close }: ImportKeysProps) {
  const [plan, setPlan] = useState<Plan | undefined>();
  const [progress, setProgress] = useState<string | undefined>();
  const [problem, setProblem] = useState<string | undefined>();
  const look = async (read: () => Promise<string>): Promise<void> => {
    setPlan(undefined);
    setProblem(undefined);
    try {
      const all = exportedKeys(await read());
      const unleased = all.filter(({ isLeased }) => !isLeased);
      // The messages that a deletion removed were still pending, so restoring them repeats nothing.
      const isUndo = deletion !== undefined && !deletion.isTimeTravel;
      const isHeld = ({ isState }: ExportedKey): boolean => isState && !isUndo;
      const keys = unleased.filter((key) => !isHeld(key));
      const { due, held } = await dueKeys(keys, (done) => setProgress(`${counted(done, "key")} compared…`));
      setPlan({
        due,
        same: keys.length - due.length - held.length,
        leased: all.length - unleased.length,
        held: [...held, ...unleased.filter(isHeld).map(({ path }) => path)],
      });
    } catch (thrown) {
      setProblem(messageOf(thrown));
    }
    setProgress(undefined);
  };
  const choose = (file: File | undefined): void => {
    void look(async () => {
      if (file === undefined) return "";
      if (file.size > FILE_BYTES_MAX)
        throw new Error("The file is too large for the console. Use `quorate import`.");
      return await file.text();
    });
  };
  useEffect(() => {
    if (deletion === undefined) return;
    const { path, revision } = deletion;
    const onProgress = (keys: number): void => setProgress(`${counted(keys, "key")} read…`);
    void look(async () => (await exported([path], revision - 1, onProgress, versionNumbering())).join(""));
  }, []);
  const action = deletion === undefined ? "Import" : "Restore";
  const { due = [], same = 0, leased = 0, held = [] } = plan ?? {};
  const run = async (): Promise<void> => {
    let written = 0;
    try {
      const note = deletion === undefined ? "imported" : `restored revision ${deletion.revision - 1}`;
      await write(due, note, (done) => {
        written = done;
        setProgress(`${counted(done, "key")} written…`);
      });
      setProgress(undefined);
    } catch (thrown) {
      // A retry resumes after the keys that were already written.
      setPlan({ due: due.slice(written), same: same + written, leased, held });
      setProgress(written === 0 ? undefined : `${counted(written, "key")} written; the rest were not.`);
      throw thrown;
    } finally {
      made();
    }
  };
  const added = due.filter(({ modRevision }) => modRevision === "0").length;
  return (
    <Confirm
      title={`${action} keys`}
      action={plan === undefined ? action : `${action} ${counted(due.length, "key")}`}
      isReady={due.length > 0}
      run={run}
      close={close}
    >
      {deletion === undefined ? (
        <label>
          File exported by the console or by <code>quorate export</code>
          <input
            type="file"
            accept=".jsonl,.json,.ndjson"
            onChange={(event) => choose(event.currentTarget.files?.[0])}
          />
        </label>
      ) : (
        <p>
          Writes <code>{deletion.path}</code> and the keys below it as they were at revision{" "}
          {count(deletion.revision - 1)}.
        </p>
      )}
      {progress !== undefined && <p role="status">{progress}</p>}
      {problem !== undefined && (
        <p class="problem" role="alert">
          <Advice text={problem} />
        </p>
      )}
      {plan !== undefined && (
        <>
          <p role="status">
            <strong>
              {count(added)} new, {count(due.length - added)} changed
            </strong>
            , {count(same)} unchanged. Other keys are not affected.
            {leased > 0 && ` Skipped: ${counted(leased, "key")} with a lease.`}
          </p>
          {held.length > 0 && (
            <p class="banner risky">
              Left alone, so that no ID or work is repeated:{" "}
              {held.slice(0, NAMED).map(visibleName).join(", ")}
              {held.length > NAMED && ` and ${count(held.length - NAMED)} more`}. To write them, use{" "}
              <code>quorate import --recipes</code>.
            </p>
          )}
          <ul class="paths">
            {due.slice(0, NAMED).map(({ key }) => (
              <li key={key.path}>{visibleName(key.path)}</li>
            ))}
            {due.length > NAMED && <li>and {count(due.length - NAMED)} more</li>}
          </ul>
        </>
      )}
    </Confirm>
  );
}
