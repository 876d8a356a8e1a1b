import { hasLifetime, type Lifetime, lifetimeOfCopy, rollbackRules } from "#common/backup/copy-plan";
import type { Entry } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { localTarget, putFields } from "./copies.ts";
import { decoded, leaseOf } from "./exported-key.ts";
import { bytesOf, textOf } from "./value.ts";

/** The response to a transaction that reads a key. */
export interface TxnResponse {
  readonly succeeded?: boolean;
  readonly results?: readonly { readonly get?: { readonly entry?: Entry } }[];
}

/** The result of a save. If another client had changed the key, nothing was written. */
export type Saved =
  | { readonly isSaved: true }
  /** `current` is undefined if the key was deleted. */
  | { readonly isSaved: false; readonly current: Entry | undefined };

/** A change of a configuration's document or schema. */
export interface ConfigEdit {
  readonly path: string;
  /** In base64; undefined deletes the key. */
  readonly value: string | undefined;
  /** The key's mod revision when the user last saw it; "0" if it did not exist. */
  readonly modRevision: string;
}

/** Maximum number of paths per request of {@link configurationsOf}. */
const PATHS_MAX = 200;

/** Returns, for each path, the configuration that has it as a document or schema, or "" if there is none. */
export async function configurationsOf(paths: readonly string[]): Promise<string[]> {
  const all: string[] = [];
  for (let at = 0; at < paths.length; at += PATHS_MAX) {
    const request = { paths: paths.slice(at, at + PATHS_MAX) };
    all.push(...(await call<{ directories: readonly string[] }>("configurations-of", request)).directories);
  }
  return all;
}

/**
 * Validates edits to a configuration and publishes them as a new version. Returns false if a key was changed
 * concurrently.
 */
export async function publish(path: string, changes: readonly ConfigEdit[], note: string): Promise<boolean> {
  const edits = changes.map(({ value, ...edit }) => {
    const text = value === undefined ? undefined : textOf(bytesOf(value));
    if (value !== undefined && text === undefined)
      throw new Error(`${edit.path} must be JSON, but is binary.`);
    return { ...edit, text };
  });
  return (await call<{ published: boolean }>("publish", { path, edits, note })).published;
}

/**
 * Writes a value if the key has not changed since `seen` was read. If `seen` is undefined, the key must not
 * exist. By default, the key keeps its lease. If it is a configuration document, a new version is published with the
 * note. A key that already has the value and the lifetime counts as saved, so that a save can be repeated if
 * its response is lost.
 *
 * @param value in base64.
 */
export async function save(
  path: string,
  value: string,
  seen: Entry | undefined,
  note = "",
  lifetime: Lifetime = { lease: leaseOf(seen ?? {}) },
): Promise<Saved> {
  const modRevision = seen?.modRevision ?? "0";
  const { leaseId, ttlMs } = putFields(lifetime);
  const rejectedBy = (current: Entry | undefined): Saved =>
    current !== undefined && (current.value ?? "") === value && hasLifetime(decoded(current), lifetime)
      ? { isSaved: true }
      : { isSaved: false, current };
  const [configuration = ""] = await configurationsOf([path]);
  if (configuration !== "") {
    if (await publish(configuration, [{ path, value, modRevision }], note)) return { isSaved: true };
    const { entry: current } = await call<{ entry?: Entry }>("KV/get", { path });
    if ((current?.modRevision ?? "0") !== modRevision) return rejectedBy(current);
    throw new Error("Another client published this configuration at the same time. Try again.");
  }
  const { succeeded, results } = await call<TxnResponse>("KV/txn", {
    compares: [{ path, relation: "RELATION_EQUAL", modRevision }],
    then: [{ put: { path, value, leaseId, ttlMs } }],
    otherwise: [{ get: { path } }],
  });
  return succeeded === true ? { isSaved: true } : rejectedBy(results?.[0]?.get?.entry);
}

/** Writes an earlier version in place of `present`, as `quorate rollback` does. */
export async function restoreVersion(version: Entry, present: Entry | undefined): Promise<Saved> {
  const { path, value = "", modRevision: revision, ttlMs } = version;
  // Only a read has the remaining time.
  const read = ttlMs === undefined ? {} : await call<{ entry?: Entry }>("KV/get", { path, revision });
  const lifetime = await restoredLifetime(read.entry ?? version, present);
  return save(path, value, present, `restored revision ${revision}`, lifetime);
}

/** Writes a deleted key again, with a new value. It gets its TTL anew, since that may be what deleted it. */
export async function recreate(deleted: Entry, value: string, note: string): Promise<Saved> {
  const version = { ...deleted, ...(deleted.ttlMs !== undefined && { remainingMs: deleted.ttlMs }) };
  return save(deleted.path, value, undefined, note, await restoredLifetime(version, undefined));
}

/** @throws Error if the version's TTL or lease has ended. */
async function restoredLifetime(version: Entry, present: Entry | undefined): Promise<Lifetime> {
  const lifetime = await lifetimeOfCopy(localTarget(present), decoded(version), rollbackRules);
  if (lifetime !== undefined) return lifetime;
  const ended =
    version.ttlMs === undefined ? "lease has ended, or belongs to another client" : "TTL has ended";
  throw new Error(
    `This version's ${ended}, so nothing was written. To keep the value, copy it into a new key.`,
  );
}
