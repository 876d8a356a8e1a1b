import type { Entry, Quorate } from "@quorate/sdk";
import { bytesOfName, nameOfBytes, wholeStore } from "../keys/foreign-names.js";
import type { EtcdClient } from "./etcd-client.js";
import { rangeBelow } from "./key-range.js";
import { isMirrorKey, mirrorKeys } from "./mirror-side.js";

/** Keys in which two stores differ. */
export interface Differing {
  count: number;
  /** Names of the first of them. */
  readonly examples: string[];
}

/** What two stores have in common, and what not. */
export interface Comparison {
  /** Keys that both have with the same value, both on a lease or both on none. */
  same: number;
  /** Keys that etcd has, and that are missing here or differ. */
  readonly different: Differing;
  /** Keys below the same path that only this store has. */
  readonly surplus: Differing;
}

const EXAMPLES_MAX = 5;

/**
 * Compares all keys below a path, or all there are, with those that etcd had at a revision.
 * @throws CommandFailure if etcd has compacted the revision before the end.
 */
export async function compareWithEtcd(
  client: Quorate,
  etcd: EtcdClient,
  path: string | undefined,
  revision: number,
  told: (keys: number) => void,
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
  const here = keysHere(client, path);
  let own = await here.next();
  // Both come in the order of their bytes.
  for await (const { key, value, lease } of keysOf(etcd, path, revision)) {
    for (; own.done !== true && Buffer.compare(own.value.key, key) < 0; own = await here.next())
      differs("surplus", own.value.entry.path);
    const isThere = own.done !== true && Buffer.compare(own.value.key, key) === 0;
    const entry = isThere && own.done !== true ? own.value.entry : undefined;
    const isSame =
      entry !== undefined &&
      Buffer.compare(entry.value, value) === 0 &&
      (entry.lease !== 0) === (lease !== 0n);
    if (isSame) found.same += 1;
    else differs("different", nameOfBytes(Buffer.from(key)));
    if (isThere) own = await here.next();
    told(found.same + found.different.count);
  }
  for (; own.done !== true; own = await here.next()) differs("surplus", own.value.entry.path);
  return found;
}

async function* keysOf(etcd: EtcdClient, path: string | undefined, revision: number) {
  const own = mirrorKeys(path);
  for await (const { entries } of etcd.pages(rangeBelow(path), revision)) {
    yield* entries.filter(({ key }) => !isMirrorKey(own, key));
  }
}

async function* keysHere(
  client: Quorate,
  path: string | undefined,
): AsyncGenerator<{ readonly key: Buffer; readonly entry: Entry }, void, undefined> {
  const own = mirrorKeys(path);
  for await (const entry of client.walk(path ?? wholeStore)) {
    const key = bytesOfName(entry.path);
    if (entry.path !== path && !isMirrorKey(own, key)) yield { key, entry };
  }
}
