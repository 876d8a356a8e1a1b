import { randomBytes } from "node:crypto";
import { KV } from "#proto/etcd";
import { connect, op, PermissionDenied } from "#sdk";
import { rangeBelow } from "../apis/etcd-store.ts";
import { GrpcConnection } from "../apis/grpc-connection.ts";
import { OWN_PATH } from "../workloads/forbidden.ts";
import type { Endpoints } from "./admission.ts";
import type { Credentials } from "./security.ts";

/** Deletes in one transaction: the lowest limit that a node can have, and etcd's default. */
const BATCH_KEYS = 128;

/** Keys in one response of the etcd API, which must stay below gRPC's 4 MiB. */
const PAGE_KEYS = 500n;

/** How long one request may take, in milliseconds: longer than an election on a busy machine. */
const REQUEST_TIMEOUT_MS = 15_000;

/** The keys of one run in an existing cluster. */
export interface RunKeys {
  /** Every key of the run has this in its path, and no other key does. */
  readonly id: string;
  /** The path below which to look for them. For `/`, a client that may not list it looks below `/jepsen`. */
  readonly below: string;
}

/** Returns the ID of a new run. It is random, so that runs that start at the same moment share no key. */
export function drawRunId(): string {
  return `run${randomBytes(6).toString("hex")}`;
}

/** Whether the text has the form of a run's ID. A shorter one could match keys of others. */
export function isRunId(text: string): boolean {
  return /^run[\da-f]{12}$/.test(text);
}

/**
 * Deletes the keys of a run, and returns a line that says so. Uses the etcd API if there is no native
 * endpoint. Rejects with the API's error, and can then be repeated.
 */
export async function removeKeys(
  { id, below }: RunKeys,
  endpoints: Endpoints,
  credentials: Credentials,
  signal?: AbortSignal,
): Promise<string> {
  await using space =
    endpoints.native.length > 0
      ? await nativeSpace(endpoints.native, credentials, signal)
      : etcdSpace(endpoints.etcd, credentials, signal);
  const find = async (root: string) => {
    const paths: string[] = [];
    for await (const path of space.walkPaths(root)) if (path.includes(id)) paths.push(path);
    return { root, paths };
  };
  const { root, paths } = await find(below).catch((error: unknown) => {
    if (below !== "/" || !(error instanceof PermissionDenied)) throw error;
    return find(OWN_PATH);
  });
  for (let at = 0; at < paths.length; at += BATCH_KEYS) await space.delete(paths.slice(at, at + BATCH_KEYS));
  return `removed ${paths.length} ${paths.length === 1 ? "key" : "keys"} of ${id} below ${root}`;
}

interface KeySpace extends AsyncDisposable {
  walkPaths(root: string): AsyncIterable<string>;
  delete(paths: readonly string[]): Promise<unknown>;
}

async function nativeSpace(
  endpoints: readonly string[],
  credentials: Credentials,
  signal?: AbortSignal,
): Promise<KeySpace> {
  const limits = { timeoutMs: REQUEST_TIMEOUT_MS, signal };
  const quorate = await connect([...endpoints], {
    ...credentials,
    connectTimeoutMs: REQUEST_TIMEOUT_MS,
    signal,
  });
  return {
    async *walkPaths(root) {
      for await (const { path } of quorate.walk(root, { ...limits, keysOnly: true })) yield path;
    },
    delete: (paths) => quorate.txn({ then: paths.map((path) => op.delete(path)) }, limits),
    [Symbol.asyncDispose]: () => quorate.close(),
  };
}

function etcdSpace(endpoints: readonly string[], credentials: Credentials, signal?: AbortSignal): KeySpace {
  const limits = { timeoutMs: REQUEST_TIMEOUT_MS, signal };
  const connection = new GrpcConnection(endpoints, credentials);
  return {
    async *walkPaths(root) {
      let range = rangeBelow(root.replace(/\/$/, ""));
      for (;;) {
        const request = { ...range, keysOnly: true, limit: PAGE_KEYS };
        const { kvs, more } = await connection.call(KV.method.range, request, limits);
        for (const { key } of kvs) yield Buffer.from(key).toString();
        const last = kvs.at(-1);
        if (!more || last === undefined) return;
        range = { ...range, key: Buffer.concat([last.key, Buffer.of(0)]) };
      }
    },
    delete: (paths) => {
      const success = paths.map((path) => ({
        request: { case: "requestDeleteRange", value: { key: Buffer.from(path) } } as const,
      }));
      return connection.call(KV.method.txn, { success }, limits);
    },
    [Symbol.asyncDispose]: async () => connection.close(),
  };
}
