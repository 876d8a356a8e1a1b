import {
  type CopyTarget,
  endsLease,
  type LeaveReason,
  type PresentKey,
  planKey,
  reasonToLeave,
  type Write,
} from "#common/backup/copy-plan";
import type { ExportedKey } from "#common/backup/exported-key";
import { type ClassifiedKey, classifyKeys } from "#common/backup/saved-state";
import { configDirectories } from "#common/recipes/configurations";
import { eachLimited } from "#common/recipes/each-limited";
import type { Entry, Status } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { has, leaseStatus, putFields } from "./copies.ts";
import { decoded } from "./exported-key.ts";
import { configurationsOf, publish } from "./save.ts";
import { fieldOfBytes } from "./value.ts";

/** The limits of one transaction: keys (each needs a compare and a write), and bytes of paths and values. */
const BATCH_KEYS = 60;
const BATCH_BYTES = 1_100_000;

const versionPath = new RegExp(`/\\${configDirectories.versions}/[^/]+$`);

interface Present extends PresentKey {
  readonly modRevision: string;
}

/** A key to write, with its current state in the cluster. */
export interface DueKey extends Write<Present> {
  /** The path of the configuration if the key is one of its documents or its schema; otherwise "". */
  readonly configuration: string;
}

/** Keys to write back: those at and below a path, as they were at a revision. */
export interface Restoration {
  readonly path: string;
  readonly revision: number;
}

/** What an import would do. */
export interface Plan {
  /** The keys that are new or different. */
  readonly due: readonly DueKey[];
  /** The number of keys that need no write. */
  readonly same: number;
  /** The paths of the keys that are left alone. */
  readonly left: Readonly<Record<LeaveReason, readonly string[]>>;
}

/** Reports the number of keys so far. If it throws, the work stops between two requests. */
export type OnProgress = (keys: number) => void;

/**
 * Compares keys with the cluster, by the rules of `quorate import --changed`. Stored versions of existing
 * configurations are skipped, because publishing maintains them.
 */
export async function planImport(keys: readonly ExportedKey[], onProgress: OnProgress): Promise<Plan> {
  const rules = { changed: true, includesState: () => false };
  const left: Record<LeaveReason, string[]> = { lease: [], recipe: [] };
  const wanted: ClassifiedKey[] = [];
  for await (const classified of classifyKeys(keys)) {
    const reason = reasonToLeave(classified, rules);
    if (reason === undefined) wanted.push(classified);
    else left[reason].push(classified.exported.key);
  }
  const { historyId } = await call<Status>("Cluster/status");
  const due: DueKey[] = [];
  let [same, compared] = [0, 0];
  for (const batch of splitIntoBatches(wanted, ({ exported }) => exported)) {
    const target = await targetFor(
      batch.map(({ exported }) => exported),
      historyId,
    );
    // To find out whether a stored version belongs to a configuration, query a document path in the same
    // configuration directory.
    const documents = batch.map(({ exported }) => exported.key.replace(versionPath, "/document"));
    const configurations = await configurationsOf(documents);
    const planned = await eachLimited([...batch.entries()], async ([at, key]) => {
      const configuration = configurations[at] ?? "";
      if (configuration !== "" && documents[at] !== key.exported.key) return { kind: "same" } as const;
      return { ...(await planKey(target, key, rules)), configuration };
    });
    for (const step of planned) {
      if (step.kind === "write") due.push(step);
      else if (step.kind === "leave") left[step.reason].push(step.key);
      else same += 1;
    }
    compared += batch.length;
    onProgress(compared);
  }
  return { due, same, left };
}

/** Reads the entries of a batch in one request. */
async function targetFor(
  batch: readonly ExportedKey[],
  historyId: string | undefined,
): Promise<CopyTarget<Present>> {
  const { results = [] } = await call<{ results?: readonly { readonly get?: { readonly entry?: Entry } }[] }>(
    "KV/txn",
    { then: batch.map(({ key }) => ({ get: { path: key } })) },
  );
  const entries = new Map(batch.map(({ key }, at) => [key, results[at]?.get?.entry]));
  return {
    historyId,
    async get(path) {
      const listed = entries.get(path);
      // A transaction does not report the remaining time.
      const isPartial = listed?.valueOmitted || listed?.ttlMs !== undefined;
      const entry = isPartial ? (await call<{ entry?: Entry }>("KV/get", { path })).entry : listed;
      if (entry === undefined) return undefined;
      return { ...decoded(entry), modRevision: entry.modRevision ?? "0" };
    },
    has,
    leaseStatus,
  };
}

/** Changes a plan so that no key loses its TTL or lease. A key that differs only in that needs no write. */
export function withKeptLeases(plan: Plan): Plan {
  const due = plan.due.flatMap((key) => {
    if (key.present === undefined || !endsLease(key)) return key;
    const { value, lease } = key.present;
    return fieldOfBytes(value) === fieldOfBytes(key.exported.value) ? [] : { ...key, fields: { lease } };
  });
  return { ...plan, due, same: plan.same + plan.due.length - due.length };
}

/** Writes keys that are unchanged since the preview. Rejects at the first conflict; earlier writes remain. */
export async function write(due: readonly DueKey[], note: string, onProgress: OnProgress): Promise<void> {
  let written = 0;
  const conflict = new Error("Keys changed after the preview.");
  const editOf = ({ exported: { key, value }, present }: DueKey) => ({
    path: key,
    value: fieldOfBytes(value),
    modRevision: present?.modRevision ?? "0",
  });
  const plain = due.filter(({ configuration }) => configuration === "");
  for (const batch of splitIntoBatches(plain, ({ exported }) => exported)) {
    const edits = batch.map((key) => ({ ...editOf(key), ...putFields(key.fields) }));
    const { succeeded } = await call<{ succeeded?: boolean }>("KV/txn", {
      compares: edits.map(({ path, modRevision }) => ({ path, modRevision })),
      then: edits.map(({ modRevision: _, ...put }) => ({ put })),
    });
    if (succeeded !== true) throw conflict;
    written += batch.length;
    onProgress(written);
  }
  const documents = due.filter(({ configuration }) => configuration !== "");
  for (const directory of new Set(documents.map(({ configuration }) => configuration))) {
    const edits = documents.filter(({ configuration }) => configuration === directory).map(editOf);
    if (!(await publish(directory, edits, note))) throw conflict;
    written += edits.length;
    onProgress(written);
  }
}

function* splitIntoBatches<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => ExportedKey,
): Generator<Item[]> {
  let batch: Item[] = [];
  let bytes = 0;
  for (const item of items) {
    const { key, value } = keyOf(item);
    const size = key.length + value.length;
    if (batch.length === BATCH_KEYS || (batch.length > 0 && bytes + size > BATCH_BYTES)) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(item);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}
