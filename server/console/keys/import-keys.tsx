import { useEffect, useMemo, useState } from "preact/hooks";
import { endsLease } from "#common/backup/copy-plan";
import type { ExportedKey } from "#common/backup/exported-key";
import { isTransient, messageOf } from "../api/request.ts";
import { keyAddress } from "../frame/route.ts";
import { Advice } from "../parts/advice.tsx";
import { Confirm } from "../parts/dialog.tsx";
import { announce } from "../parts/notice.tsx";
import { count, counted } from "../parts/quantity.ts";
import { exported } from "./export-keys.tsx";
import { exportedKeys } from "./exported-key.ts";
import {
  type OnProgress,
  type Plan,
  planImport,
  type Restoration,
  withKeptLeases,
  write,
} from "./import-plan.ts";
import { ImportPreview, named } from "./import-preview.tsx";
import { useLatestWork } from "./use-latest-work.ts";
import { versionNumbering } from "./version-paths.ts";

/** The maximum file size in bytes. */
const FILE_BYTES_MAX = 67_108_864;

interface ImportKeysProps {
  /** If set, restores these keys instead of importing a file. */
  readonly restoration?: Restoration;
  readonly made: () => void;
  readonly close: () => void;
}

const importWords = { action: "Import", done: "Imported" };
const restoreWords = { action: "Restore", done: "Restored" };

/**
 * Imports a file or restores keys, after previewing which keys are new or different. Closing the dialog stops
 * the work after the current request.
 */
export function ImportKeys({ restoration, made, close }: ImportKeysProps) {
  const [compared, setCompared] = useState<{ readonly keys: ExportedKey[]; readonly plan: Plan }>();
  const [progress, setProgress] = useState<string | undefined>();
  const [problem, setProblem] = useState<string | undefined>();
  const [isWriting, setWriting] = useState(false);
  const [keepsLeases, setKeepsLeases] = useState(restoration === undefined);
  const begin = useLatestWork();
  const report =
    (verb: string, signal: AbortSignal): OnProgress =>
    (keys) => {
      signal.throwIfAborted();
      setProgress(`${counted(keys, "key")} ${verb}…`);
    };

  const preview = async (read: (onProgress: OnProgress) => Promise<ExportedKey[]>): Promise<void> => {
    const signal = begin();
    setCompared(undefined);
    setProblem(undefined);
    try {
      const keys = await read(report("read", signal));
      const plan = await planImport(keys, report("compared", signal));
      signal.throwIfAborted();
      setCompared({ keys, plan });
    } catch (thrown) {
      if (signal.aborted) return;
      setProblem(messageOf(thrown));
    }
    setProgress(undefined);
  };
  useEffect(() => {
    if (restoration !== undefined) void preview((onProgress) => keysOf(restoration, onProgress));
  }, []);

  const { action, done } = restoration === undefined ? importWords : restoreWords;
  const { keys = [], plan: exact } = compared ?? {};
  const [leased, plan] = useMemo(
    () => [
      exact?.due.filter(endsLease).map(({ exported }) => exported.key) ?? [],
      exact !== undefined && keepsLeases ? withKeptLeases(exact) : exact,
    ],
    [exact, keepsLeases],
  );
  const due = plan?.due ?? [];
  const run = async (): Promise<void> => {
    const signal = begin();
    const note = restoration === undefined ? "imported" : `restored revision ${restoration.revision}`;
    let written = 0;
    setWriting(true);
    try {
      await write(due, note, (keys) => {
        written = keys;
        if (written < due.length) report("written", signal)(written);
      });
      if (restoration !== undefined && !signal.aborted) location.hash = keyAddress(restoration.path, 0);
      const left = Object.values(plan?.left ?? {}).flat().length;
      announce(`${done} ${counted(written, "key")}${left > 0 ? `, and left ${count(left)} alone` : ""}.`);
    } catch (thrown) {
      // A request without a response may have been applied.
      const result = `${isTransient(thrown) ? "at least " : ""}${count(written)} of ${counted(due.length, "key")} written`;
      if (signal.aborted) return announce(`${action} cancelled: ${result}.`);
      void preview(async () => keys);
      throw new Error(`${action} stopped with ${result}: ${messageOf(thrown)}`);
    } finally {
      setWriting(false);
      made();
    }
  };
  return (
    <Confirm
      title={`${action} keys`}
      action={plan === undefined ? action : `${action} ${counted(due.length, "key")}`}
      isReady={due.length > 0}
      run={run}
      close={close}
    >
      {restoration === undefined ? (
        <label>
          File exported by the console or by <code>quorate export</code>
          <input
            type="file"
            accept=".jsonl,.json,.ndjson"
            disabled={isWriting}
            onChange={({ currentTarget: { files } }) => void preview(() => keysIn(files?.[0]))}
          />
        </label>
      ) : (
        <p>
          Writes <code>{restoration.path}</code> and the keys below it as they were at revision{" "}
          {count(restoration.revision)}.
        </p>
      )}
      {progress !== undefined && <p role="status">{progress}</p>}
      {problem !== undefined && (
        <p class="problem" role="alert">
          <Advice text={problem} />
        </p>
      )}
      {plan !== undefined && <ImportPreview plan={plan} restoration={restoration} />}
      {leased.length > 0 && (
        <label class="check">
          <input
            type="checkbox"
            checked={keepsLeases}
            disabled={isWriting}
            onChange={(event) => setKeepsLeases(event.currentTarget.checked)}
          />
          Keep the current TTL or lease of {named(leased)}
        </label>
      )}
    </Confirm>
  );
}

async function keysIn(file: File | undefined): Promise<ExportedKey[]> {
  if (file === undefined) return [];
  if (file.size > FILE_BYTES_MAX)
    throw new Error("The file is too large for the console. Use `quorate import`.");
  return exportedKeys(await file.text());
}

async function keysOf({ path, revision }: Restoration, onProgress: OnProgress): Promise<ExportedKey[]> {
  return exportedKeys((await exported([path], revision, onProgress, versionNumbering())).join(""));
}
