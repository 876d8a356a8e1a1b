import { randomBytes } from "node:crypto";
import { EtcdClient } from "../../etcd-client.ts";
import { must } from "../checks.ts";
import type { Api } from "../kubernetes/api.ts";
import { configMap, configMaps } from "../kubernetes/objects.ts";

const NAMESPACE = "moved";
const secrets = `/api/v1/namespaces/${NAMESPACE}/secrets`;
const SECRET_BYTES = 100_000;
const WRITERS = 4;

/** Creates Secrets with the given total size, and returns their count. */
export async function fill(api: Api, megabytes: number): Promise<number> {
  await api.insist("POST", "/api/v1/namespaces", { metadata: { name: NAMESPACE } });
  const count = Math.ceil((megabytes * 1_000_000) / SECRET_BYTES);
  const create = async (first: number): Promise<void> => {
    for (let at = first; at < count; at += WRITERS) {
      const data = { data: randomBytes(SECRET_BYTES).toString("base64") };
      await api.insist("POST", secrets, { metadata: { name: `s${at}` }, data });
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, (_, first) => create(first)));
  return count;
}

/** Creates, changes and deletes ConfigMaps until `isDone`. */
export async function keepWriting(api: Api, isDone: () => boolean): Promise<void> {
  const maps = configMaps(NAMESPACE);
  for (let at = 0; !isDone(); at += 1) {
    await api.insist("POST", maps, configMap(`c${at}`, { state: "new" }));
    await api.merge(`${maps}/c${at}`, { data: { state: "changed" } });
    if (at % 2 === 1) await api.insist("DELETE", `${maps}/c${at - 1}`);
  }
}

/** Maps the path of each object that the migration test wrote to one of its metadata fields. */
export async function objects(api: Api, field: "resourceVersion" | "uid"): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  for (const path of [secrets, configMaps(NAMESPACE)]) {
    // List without pagination: the API server compacts every 20 seconds, which expires continue tokens.
    const { items } = await api.listMetadata(path);
    for (const { metadata } of items) found.set(`${path}/${metadata.name}`, metadata[field] ?? "");
  }
  return found;
}

/**
 * Returns the revisions, version and lease of every key in a store. An object's resourceVersion is its mod
 * revision.
 */
export async function keys(endpoint: string): Promise<Map<string, string>> {
  const client = new EtcdClient(endpoint);
  try {
    const all = Buffer.from([0]);
    const { kvs } = await client.call("range", { key: all, rangeEnd: all, keysOnly: true });
    return new Map(
      kvs.map(({ key, createRevision, modRevision, version, lease }) => [
        Buffer.from(key).toString("latin1"),
        `${createRevision} ${modRevision} ${version} ${lease}`,
      ]),
    );
  } finally {
    client.close();
  }
}

/** @throws Error unless every item of `before` is the same in `after`. */
export function mustKeep(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): string {
  must(before.size > 0, "there is nothing to compare");
  for (const [name, value] of before)
    must(after.get(name) === value, `${name}: ${value} became ${after.get(name)}`);
  return `${before.size} compared`;
}
