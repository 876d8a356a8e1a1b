import { configDirectories } from "@quorate/common/recipes/configurations";
import { movesBackwards } from "@quorate/common/recipes/recipe-state";
import type { Entry } from "../api/messages.js";
import { call } from "../api/request.js";
import type { ExportedKey } from "./exported-key.js";
import { configurationsOf, publish } from "./save.js";

/**
 * The limits of one transaction: keys (each needs a compare and a write), and characters of paths and values.
 */
const BATCH_KEYS = 60;
const BATCH_CHARACTERS = 1_500_000;

const versionPath = new RegExp(`/\\${configDirectories.versions}/[^/]+$`);

/** A key to write, with its current state in the cluster. */
export interface DueKey {
  readonly key: ExportedKey;
  /** The key's mod revision, or "0" if it has none. */
  readonly modRevision: string;
  /** The path of the configuration if the key is one of its documents or its schema; otherwise "". */
  readonly configuration: string;
}

/**
 * Returns the keys that are new or have a different value. Keys of existing configurations come last, grouped
 * by configuration. Stored versions of those configurations are skipped, because publishing maintains them.
 * `held` are the paths of the keys whose number or time would go back, which may repeat IDs or work.
 */
export async function dueKeys(
  keys: readonly ExportedKey[],
  onProgress: (keys: number) => void,
): Promise<{ readonly due: readonly DueKey[]; readonly held: readonly string[] }> {
  const due: DueKey[] = [];
  const held: string[] = [];
  let compared = 0;
  for (const batch of splitIntoBatches(keys, (key) => key)) {
    const { results = [] } = await call<{
      results?: readonly { readonly get?: { readonly entry?: Entry } }[];
    }>("KV/txn", { then: batch.map(({ path }) => ({ get: { path } })) });
    // To find out whether a stored version belongs to a configuration, query a document path in the same
    // configuration directory.
    const documents = batch.map(({ path }) => path.replace(versionPath, "/document"));
    const configurations = await configurationsOf(documents);
    for (const [at, key] of batch.entries()) {
      const configuration = configurations[at] ?? "";
      if (configuration !== "" && documents[at] !== key.path) continue;
      const entry = results[at]?.get?.entry;
      // A key whose value was omitted from the response is rewritten, which is rare and harmless.
      if (entry !== undefined && entry.valueOmitted !== true && (entry.value ?? "") === key.value) continue;
      const isHeld =
        key.hasRevisions &&
        key.ttlMs === undefined &&
        configuration === "" &&
        movesBackwards(atob(entry?.value ?? ""), atob(key.value));
      if (isHeld) held.push(key.path);
      else due.push({ key, modRevision: entry?.modRevision ?? "0", configuration });
    }
    compared += batch.length;
    onProgress(compared);
  }
  due.sort((a, b) => Number(a.configuration > b.configuration) - Number(a.configuration < b.configuration));
  return { due, held };
}

/** Writes keys that are unchanged since the preview. Rejects at the first conflict; earlier writes remain. */
export async function write(
  due: readonly DueKey[],
  note: string,
  onProgress: (keys: number) => void,
): Promise<void> {
  let written = 0;
  const conflict = (): Error =>
    new Error(
      `Keys changed after the preview, and only ${written} were written. Close this dialog and try again.`,
    );
  const plain = due.filter(({ configuration }) => configuration === "");
  for (const batch of splitIntoBatches(plain, ({ key }) => key)) {
    const { succeeded } = await call<{ succeeded?: boolean }>("KV/txn", {
      compares: batch.map(({ key: { path }, modRevision }) => ({
        path,
        relation: "RELATION_EQUAL",
        modRevision,
      })),
      then: batch.map(({ key: { path, value, ttlMs } }) => ({ put: { path, value, ttlMs } })),
    });
    if (succeeded !== true) throw conflict();
    written += batch.length;
    onProgress(written);
  }
  const documents = due.slice(plain.length);
  for (const directory of new Set(documents.map(({ configuration }) => configuration))) {
    const edits = documents
      .filter(({ configuration }) => configuration === directory)
      .map(({ key: { path, value }, modRevision }) => ({ path, value, modRevision }));
    if (!(await publish(directory, edits, note))) throw conflict();
    written += edits.length;
    onProgress(written);
  }
}

function* splitIntoBatches<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => ExportedKey,
): Generator<Item[]> {
  let batch: Item[] = [];
  let characters = 0;
  for (const item of items) {
    const { path, value } = keyOf(item);
    const size = path.length + value.length;
    if (batch.length === BATCH_KEYS || (batch.length > 0 && characters + size > BATCH_CHARACTERS)) {
      yield batch;
      [batch, characters] = [[], 0];
    }
    batch.push(item);
    characters += size;
  }
  if (batch.length > 0) yield batch;
}
