import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { unusedPort } from "../free-ports.ts";
import { runCommand, SingleNode } from "./node.ts";

/** Name of the file in an archive that lists the data stored through the etcd API. */
export const ETCD_EXPECTED = "etcd-expected.json";

/** A key as the JSON gateway returns it: bytes in base64, empty fields omitted. */
interface KeyValue {
  readonly key: string;
  readonly value?: string;
  readonly lease?: string;
}

export interface EtcdExpected {
  /** The number of keys in the store. `kvs` lists at least those written through the etcd API. */
  readonly count: string;
  readonly kvs: readonly KeyValue[];
  readonly leases: readonly { readonly ID: string; readonly grantedTTL: string }[];
  readonly roles: Readonly<Record<string, unknown>>;
  readonly users: Readonly<Record<string, unknown>>;
  readonly backups: { readonly files: readonly string[]; readonly physical?: string };
}

export type Post = <Response = Record<string, unknown>>(call: string, request: object) => Promise<Response>;

/** Runs `work` against a node with the etcd API. */
export async function withNode<T>(
  dataDir: string,
  flags: readonly string[],
  work: (post: Post, node: SingleNode) => Promise<T>,
): Promise<T> {
  const etcd = `127.0.0.1:${await unusedPort()}`;
  const node = await SingleNode.start(dataDir, [...flags, "--etcd-listen", etcd]);
  const post: Post = async (call, request) => {
    const response = await fetch(`http://${etcd}/v3/${call}`, {
      method: "POST",
      body: JSON.stringify(request),
    });
    if (!response.ok) throw new Error(`${call}: ${await response.text()}`);
    return JSON.parse(await response.text());
  };
  try {
    return await work(post, node);
  } finally {
    await node.stop();
  }
}

export async function allKeys(post: Post): Promise<ReadonlyMap<string, KeyValue>> {
  const { kvs = [] } = await post<{ kvs?: KeyValue[] }>("kv/range", { key: "AA==", range_end: "AA==" });
  return new Map(kvs.map((kv) => [kv.key, kv]));
}

async function differences(
  post: Post,
  stored: ReadonlyMap<string, KeyValue>,
  expected: EtcdExpected,
): Promise<string[]> {
  const found: string[] = [];
  const compare = (what: string, actual: unknown, wanted: unknown): void => {
    if (isDeepStrictEqual(actual, wanted)) return;
    found.push(`etcd ${what}: ${JSON.stringify(actual)} instead of ${JSON.stringify(wanted)}`.slice(0, 400));
  };
  compare("key count", stored.size, Number(expected.count));
  for (const kv of expected.kvs) compare("key", stored.get(kv.key), kv);
  for (const lease of expected.leases) {
    const { ID, grantedTTL, keys, TTL } = await post("lease/timetolive", { ID: lease.ID, keys: true });
    compare("lease", { ID, grantedTTL, keys }, lease);
    compare(`lease ${lease.ID} keeps its TTL`, Number(TTL) > Number(lease.grantedTTL) / 2, true);
  }
  for (const [role, permissions] of Object.entries(expected.roles)) {
    compare(`role ${role}`, (await post("auth/role/get", { role })).perm, permissions);
  }
  for (const [name, roles] of Object.entries(expected.users)) {
    compare(`user ${name}`, (await post("auth/user/get", { name })).roles, roles);
  }
  return found;
}

/**
 * Checks an unpacked archive through the etcd API: its keys, leases, users and roles are unchanged, and each
 * of its backups restores every key that has no lease. Returns the differences.
 */
export async function brokenEtcdData(folder: string, flags: readonly string[]): Promise<string[]> {
  const expected: EtcdExpected = JSON.parse(readFileSync(join(folder, ETCD_EXPECTED), "utf8"));
  const { stored, broken } = await withNode(join(folder, "data"), flags, async (post) => {
    const keys = await allKeys(post);
    return { stored: keys, broken: await differences(post, keys, expected) };
  });
  const checkRestored = (file: string, restored: ReadonlyMap<string, KeyValue>): void => {
    const lost = [...stored.values()].filter(
      ({ key, value, lease }) =>
        lease === undefined && (!restored.has(key) || restored.get(key)?.value !== value),
    );
    if (lost.length > 0) broken.push(`${lost.length} keys differ after restoring ${file}`);
  };
  const { files, physical } = expected.backups;
  for (const file of files) {
    await withNode(join(folder, `restored-${file}`), flags, async (post, { target }) => {
      await runCommand("backup", "restore", join(folder, file), ...target);
      checkRestored(file, await allKeys(post));
    });
  }
  if (physical !== undefined) {
    const to = join(folder, `restored-${physical}`);
    const member = ["--name", "one", "--peer-address", `127.0.0.1:${await unusedPort()}`];
    await runCommand("snapshot", "restore", join(folder, physical), "--to", to, ...member);
    checkRestored(physical, await withNode(to, flags, allKeys));
  }
  return broken;
}
