import { type Lifetime, lifetimeOfCopy, transferRules } from "#common/backup/copy-plan";
import { eachLimited } from "#common/recipes/each-limited";
import type { Entry } from "../api/messages.ts";
import { call } from "../api/request.ts";
import { localTarget, putFields } from "./copies.ts";
import { decoded } from "./exported-key.ts";
import { configurationsOf, save } from "./save.ts";
import { versionNumbering } from "./version-paths.ts";

/** Maximum number of keys per copy. A transaction allows 128 operations and 128 compares. */
const KEYS_MAX = 120;

interface Listing {
  readonly revision?: string;
  readonly nodes?: readonly { readonly entry?: Entry }[];
  readonly more?: boolean;
}

type Copied = Entry & { readonly lifetime: Lifetime };

/** The keys at and below a path, at one revision. */
export interface Subtree {
  readonly path: string;
  readonly revision: string;
  /** The keys that can be copied, each with what will end its copy. */
  readonly entries: readonly Copied[];
  /** The paths of the others, such as locks and keys of sessions. */
  readonly left: readonly string[];
  /** Whether it has more keys than one transaction can copy. */
  readonly more: boolean;
}

/** Reads the keys to copy. */
export async function subtreeAt(path: string): Promise<Subtree> {
  const listing = await call<Listing>("KV/list", { path, recursive: true, limit: KEYS_MAX });
  const { revision = "0", nodes = [], more = false } = listing;
  const own = await call<{ entry?: Entry }>("KV/get", { path, revision });
  const all = [own, ...nodes].flatMap(({ entry }) => entry ?? []);
  const planned = await eachLimited(all, async (entry) => ({
    ...entry,
    lifetime: await lifetimeOfCopy(localTarget(undefined), decoded(entry), transferRules),
  }));
  const entries = planned.flatMap(({ lifetime, ...entry }) => (lifetime ? { ...entry, lifetime } : []));
  const left = planned.filter(({ lifetime }) => lifetime === undefined).map((entry) => entry.path);
  return { path, revision, more, entries, left };
}

/** Whether the keys at `to` are those that a copy of the subtree writes. */
export async function isCopied(source: Subtree, to: string): Promise<boolean> {
  const present = new Map((await subtreeAt(to)).entries.map(({ path, value = "" }) => [path, value]));
  return copiesOf(source, to).every(({ path, value = "" }) => present.get(path) === value);
}

/**
 * Writes the copies. If the keys are not as previewed, or a rename would delete a key without copying it, writes
 * nothing and returns the reason.
 */
export async function copy(source: Subtree, to: string, isRename: boolean): Promise<string | undefined> {
  const { path, entries, left } = source;
  if (isRename && left.length > 0) return `${left[0]} cannot be renamed, so nothing was written.`;
  const exists = `${to} already exists, or has keys below it.`;
  const [configuration, target] = await configurationsOf([path, to]);
  const own = entries.find((entry) => entry.path === path);
  if (own !== undefined && (target !== "" || (isRename && configuration !== ""))) {
    if (isRename || entries.length > 1)
      return "The documents of a configuration are published one at a time. Copy the document, and then delete the original.";
    return (await save(to, own.value ?? "", undefined, `copied from ${path}`, own.lifetime)).isSaved
      ? undefined
      : exists;
  }
  const { succeeded, results = [] } = await call<{ succeeded?: boolean; results?: readonly Txn[] }>(
    "KV/txn",
    {
      compares: [{ path: to, recursive: true, version: "0" }],
      then: [{ txn: transfer(source, to, isRename) }],
    },
  );
  if (succeeded !== true) return exists;
  if (results[0]?.txn?.succeeded === true) return undefined;
  return "The keys changed after the preview, so nothing was written. Review and try again.";
}

interface Txn {
  readonly txn?: { readonly succeeded?: boolean };
}

/** Builds a transaction that writes the copies only if no source key was added, changed or deleted. */
function transfer(source: Subtree, to: string, isRename: boolean): object {
  const { path, revision, entries } = source;
  return {
    compares: [
      { path, recursive: true, relation: "RELATION_LESS", createRevision: String(Number(revision) + 1) },
      ...entries.map(({ path, modRevision }) => ({ path, modRevision })),
    ],
    then: [
      ...copiesOf(source, to).map(({ path, value, lifetime }) => ({
        put: { path, value, ...putFields(lifetime) },
      })),
      ...(isRename ? [{ delete: { path, recursive: true } }] : []),
    ],
  };
}

/** The entries of a subtree, with their paths below `to`. */
function copiesOf({ path: from, entries }: Subtree, to: string): Copied[] {
  const pathOf = versionNumbering();
  return entries.map((entry) => {
    const path = entry.path === from ? from : pathOf(entry);
    if (path.startsWith("/") !== from.startsWith("/"))
      throw new Error(`${path} is not a path, and cannot be copied with its directory.`);
    return { ...entry, path: to + path.slice(from.length) };
  });
}
