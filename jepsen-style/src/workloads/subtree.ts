import { ignoreCallError } from "../apis/call-error.ts";
import { countDown, type Limits } from "../apis/limits.ts";
import type { Condition, Store, Write } from "../apis/store.ts";
import type { Random } from "../random/seeded-random.ts";
import { pairOf } from "./register.ts";
import { callsOf } from "./situation.ts";
import type { Completion, Generator, Invoke, Workload } from "./workload.ts";
import { noSuchFunction, storeClients } from "./workload-client.ts";

/** The key prefix for this workload. */
const PREFIX = "/jepsen/subtree/";

/** Keys added by one transaction, which may have 128 operations. */
const BATCH_KEYS = 120;
/**
 * The number of keys in a full subtree. The server deletes this many in three steps of at most 1,024 keys.
 */
const FULL_KEYS = 20 * BATCH_KEYS;

/** The fractions of operations that are full subtree reads and watches. Both transfer thousands of keys. */
const LIST_SHARE = 0.1;
const WATCH_SHARE = 0.05;
/** The fraction of operations that poll a subtree's first and last key, if a delete is imminent. */
const POLL_SHARE = 0.2;

/** From this size on, a delete is imminent. */
const NEARLY_FULL_KEYS = FULL_KEYS - 2 * BATCH_KEYS;
/** How long a watch or a poll waits for an imminent delete, in milliseconds. */
const DELETE_WAIT_MS = 500;

function pathsOf(key: string) {
  const root = PREFIX + key;
  return {
    root,
    tree: `${root}/tree`,
    /** A key that every subtree delete writes, so that a watch can start at that revision. */
    deleted: `${root}/deleted`,
    /**
     * The key that holds `<unique name>:<number of keys>`. It is written last in each transaction, and sorts
     * last.
     */
    version: `${root}/version`,
  };
}

function sizeOf(version: string | null | undefined): number {
  return Number(version?.split(":")[1] ?? 0);
}

/**
 * Returns the version if the subtree has the size recorded in it. Otherwise returns a value that no client
 * writes, which makes the history illegal.
 */
function observed(version: string | null, size: number): string | null {
  return size === sizeOf(version) ? version : `${size} keys at version ${version}`;
}

async function list(store: Store, key: string, limits: Limits): Promise<string | null> {
  const { root, tree, version } = pathsOf(key);
  const all = await store.getBelow(root, limits);
  const size = all.filter(({ path }) => path.startsWith(tree)).length;
  return observed(all.find(({ path }) => path === version)?.text ?? null, size);
}

/**
 * Repeats a read-only transaction that holds only in the middle of a delete. That lasts for a few
 * milliseconds, and a list, which reads at the revision of its first page, rarely begins in them.
 */
async function poll(store: Store, key: string, limits: Limits, onWait: () => void): Promise<string | null> {
  const { tree, version } = pathsOf(key);
  const remaining = countDown(limits);
  const current = (await store.get(version, remaining()))?.text ?? null;
  if (sizeOf(current) < NEARLY_FULL_KEYS) return current;
  // In key order, these are the first and the last. The first is also added first.
  const isPartlyDeleted: Condition[] = [
    { kind: "text", path: `${tree}/0`, text: null },
    { kind: "text", path: `${tree}/999`, text: "" },
  ];
  const endMs = performance.now() + Math.min(DELETE_WAIT_MS, limits.timeoutMs / 2);
  do {
    if (await store.txn(isPartlyDeleted, [], remaining()))
      return `only the last keys after version ${current}`;
    onWait();
  } while (performance.now() < endMs);
  return current;
}

/**
 * Replays the changes since the last delete, and counts the keys after each transaction. If another delete is
 * imminent, keeps watching in order to observe it while it is being applied.
 */
async function watch(store: Store, key: string, limits: Limits, onWait: () => void): Promise<string | null> {
  const paths = pathsOf(key);
  const deleted = await store.get(paths.deleted, limits);
  const current = await store.get(paths.version, limits);
  if (current === undefined) return null;
  const fromRevision = deleted?.modRevision ?? current.createRevision;
  let size =
    deleted === undefined ? 0 : sizeOf((await store.get(paths.version, limits, fromRevision - 1))?.text);
  let latest: string | null | undefined;
  const waiting = new AbortController();
  let timer: NodeJS.Timeout | undefined;
  try {
    const watched = { path: paths.root, below: true, fromRevision };
    for await (const { path, text, revision } of store.watch(watched, {
      ...limits,
      signal: waiting.signal,
    })) {
      if (path.startsWith(paths.tree)) size += text === null ? -1 : 1;
      if (path !== paths.version) continue;
      if (size !== sizeOf(text)) return observed(text, size);
      if (revision < current.modRevision) continue;
      latest = text;
      if (size < NEARLY_FULL_KEYS) break;
      onWait();
      timer ??= setTimeout(() => waiting.abort(), DELETE_WAIT_MS);
    }
  } catch (error) {
    if (latest === undefined) throw error;
    ignoreCallError(error);
  } finally {
    clearTimeout(timer);
  }
  return latest ?? null;
}

/** Performs one operation of the workload. */
export async function performOnSubtree(
  store: Store,
  invoke: Invoke,
  limits: Limits,
  onWait: () => void = () => undefined,
): Promise<Completion> {
  const { f, key = "", value } = invoke;
  const { tree, deleted, version } = pathsOf(key);
  const put = (path: string, text: string): Write => ({ kind: "put", path, text });
  switch (f) {
    case "read":
      if (value === "list") return { type: "ok", value: await list(store, key, limits) };
      if (value === "poll") return { type: "ok", value: await poll(store, key, limits, onWait) };
      if (value === "watch") return { type: "ok", value: await watch(store, key, limits, onWait) };
      return { type: "ok", value: (await store.get(version, limits))?.text ?? null };
    case "cas": {
      const [from, to] = pairOf(value);
      const batch = Array.from({ length: BATCH_KEYS }, (_, at) => put(`${tree}/${sizeOf(from) + at}`, ""));
      const isCurrent = { kind: "text", path: version, text: from } as const;
      return {
        type: "ok",
        value,
        result: await store.txn([isCurrent], [...batch, put(version, to)], limits),
      };
    }
    case "write": {
      const deleteTree = { kind: "deleteBelow", path: tree } as const;
      await store.txn([], [put(deleted, ""), deleteTree, put(version, String(value))], limits);
      return { type: "ok", value };
    }
    default:
      throw noSuchFunction("subtree", invoke);
  }
}

function generator(worker: number, keys: readonly string[], random: Random): Generator {
  // Each worker fills one subtree, so that some are full soon, and reads all of them.
  const key = keys[worker % keys.length] ?? "";
  /** The last known version of this worker's subtree, or undefined if it must be read first. */
  let seen: string | null | undefined;
  let written = 0;
  return {
    next: () => {
      const kind = random.next();
      if (kind < LIST_SHARE) return { f: "read", key: random.pick(keys), value: "list" };
      if (kind < LIST_SHARE + WATCH_SHARE) return { f: "read", key: random.pick(keys), value: "watch" };
      // Polls start late, so that they do not delay the first delete of a short run.
      const mayPoll = written > FULL_KEYS / BATCH_KEYS;
      if (mayPoll && kind > 1 - POLL_SHARE) return { f: "read", key: random.pick(keys), value: "poll" };
      if (seen === undefined) return { f: "read", key, value: null };
      const name = `${worker}.${++written}`;
      if (sizeOf(seen) >= FULL_KEYS) return { f: "write", key, value: `${name}:0` };
      return { f: "cas", key, value: [seen, `${name}:${sizeOf(seen) + BATCH_KEYS}`] };
    },
    completed: ({ f, value }, completion) => {
      if (f === "read" && value !== null) return;
      if (completion.type !== "ok" || completion.result === false) seen = undefined;
      else if (f === "cas") seen = pairOf(value)[1];
      else seen = typeof completion.value === "string" ? completion.value : null;
    },
  };
}

/**
 * Subtrees under `/jepsen/subtree` that grow by a batch at a time (`cas`) and are deleted whole (`write`).
 * Each such transaction also writes a version that states the size, and the versions are judged as a
 * register. A list, a poll or a watch that sees part of a delete reads a version that was never written.
 */
export const subtreeWorkload: Workload = {
  name: "subtree",
  functions: ["read", "write", "cas"],
  situations: () => [callsOf("write", "deletes of a full subtree", "none seen in part")],
  ...storeClients(["read"], performOnSubtree),
  generator,
  // The last delete may be compacted by then, so there is no final watch.
  finalGenerator: (keys) => keys.map((key) => ({ f: "read", key, value: "list" })),
  model: { name: "register" },
};
