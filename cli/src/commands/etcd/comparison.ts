import type { KeyValue } from "#proto/etcd";
import type { Entry, Quorate } from "#sdk";
import { bytesOfName, nameOfBytes, wholeStore } from "../keys/foreign-names.ts";
import type { EtcdClient } from "./etcd-client.ts";
import { rangeBelow } from "./key-range.ts";
import { isMirrorKey, mirrorKeys } from "./mirror-side.ts";

/** Keys in which two stores differ. */
export interface Differing {
  count: number;
  /** The first few of these keys, each with its difference. */
  readonly examples: string[];
}

/** The result of comparing two stores. */
export interface Comparison {
  /** The number of keys that are equal in both stores. */
  same: number;
  /** Keys of etcd that are missing or different in this cluster. */
  readonly different: Differing;
  /** Keys below the compared path that exist only in this cluster. */
  readonly surplus: Differing;
}

/** The keys, revision and fields to compare. */
export interface ComparisonScope {
  /** The directory to compare; undefined for all keys. */
  readonly path: string | undefined;
  /** The etcd revision at which to compare. */
  readonly revision: number;
  /** Whether revisions, versions and lease ids must be equal, too. */
  readonly isPreserved: boolean;
}

/** The maximum number of differences listed in a message. */
export const EXAMPLES_MAX = 5;

/**
 * Compares the keys below a path, or the whole store, with etcd's keys at a revision.
 * @throws CommandFailure if etcd compacts that revision during the comparison.
 */
export async function compareWithEtcd(
  client: Quorate,
  etcd: EtcdClient,
  { path, revision, isPreserved }: ComparisonScope,
  progress: (keys: number) => void,
): Promise<Comparison> {
  const found: Comparison = {
    same: 0,
    different: { count: 0, examples: [] },
    surplus: { count: 0, examples: [] },
  };
  const differs = (kind: "different" | "surplus", name: string): void => {
    found[kind].count += 1;
    if (found[kind].examples.length < EXAMPLES_MAX) found[kind].examples.push(name);
  };
  const here = walkQuorateKeys(client, path);
  let own = await here.next();
  // Both stores return keys in byte order.
  for await (const original of walkEtcdKeys(etcd, path, revision)) {
    const { key } = original;
    for (; own.done !== true && Buffer.compare(own.value.key, key) < 0; own = await here.next())
      differs("surplus", own.value.entry.path);
    const existsInQuorate = own.done !== true && Buffer.compare(own.value.key, key) === 0;
    const entry = existsInQuorate && own.done !== true ? own.value.entry : undefined;
    const difference = entry === undefined ? "missing" : differenceOf(entry, original, isPreserved);
    if (difference === undefined) found.same += 1;
    else differs("different", `${nameOfBytes(Buffer.from(key))}: ${difference}`);
    if (existsInQuorate) own = await here.next();
    progress(found.same + found.different.count);
  }
  for (; own.done !== true; own = await here.next()) differs("surplus", own.value.entry.path);
  return found;
}

/** Describes the first field in which a copy differs from the original. Returns undefined if they match. */
export function differenceOf(
  copy: Pick<Entry, "value" | "createRevision" | "modRevision" | "version" | "lease" | "exactLease">,
  original: Omit<KeyValue, "$typeName" | "key">,
  isPreserved: boolean,
): string | undefined {
  if (Buffer.compare(copy.value, original.value) !== 0) return "different value";
  if ((copy.lease === 0) !== (original.lease === 0n))
    return copy.lease === 0 ? "no lease" : "unexpected lease";
  if (!isPreserved) return undefined;
  const fields = [
    ["create revision", copy.createRevision, original.createRevision],
    ["mod revision", copy.modRevision, original.modRevision],
    ["version", copy.version, original.version],
    ["lease", copy.exactLease ?? copy.lease, original.lease],
  ] as const;
  const unequal = fields.find(([, here, there]) => BigInt(here) !== there);
  return unequal && `${unequal[0]} ${unequal[1]} instead of ${unequal[2]}`;
}

async function* walkEtcdKeys(etcd: EtcdClient, path: string | undefined, revision: number) {
  const own = mirrorKeys(path);
  for await (const { entries } of etcd.readPages(rangeBelow(path), revision)) {
    yield* entries.filter(({ key }) => !isMirrorKey(own, key));
  }
}

async function* walkQuorateKeys(
  client: Quorate,
  path: string | undefined,
): AsyncGenerator<{ readonly key: Buffer; readonly entry: Entry }, void, undefined> {
  const own = mirrorKeys(path);
  for await (const entry of client.walk(path ?? wholeStore)) {
    const key = bytesOfName(entry.path);
    if (entry.path !== path && !isMirrorKey(own, key)) yield { key, entry };
  }
}
