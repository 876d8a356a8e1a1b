import { compare, type Entry, op, type Quorate } from "#sdk";
import type { Condition, Store, Stored, Write } from "./store.ts";

/** Implements Store on the SDK. */
export function nativeStore(quorate: Quorate): Store {
  return {
    get: async (path, limits, revision) => {
      const entry = await quorate.get(path, { ...limits, revision });
      return entry && storedOf(entry);
    },
    getBelow: async (path, limits) => {
      const all: Stored[] = [];
      for await (const entry of quorate.walk(path, limits)) all.push(storedOf(entry));
      return all;
    },
    put: async (path, text, limits) => {
      await quorate.put(path, text, limits);
    },
    txn: async (conditions, writes, limits) => {
      const spec = { compares: conditions.map(compareOf), then: writes.map(opOf) };
      return (await quorate.txn(spec, limits)).succeeded;
    },
    grantLease: async (ttlMs, limits) => BigInt((await quorate.grantLease(ttlMs, limits)).id),
    renewLease: async (lease, limits) => {
      await quorate.keepLeaseAlive(Number(lease), limits);
    },
    async *watch({ path, below, fromRevision }, limits) {
      const ending = new AbortController();
      const end = (): void => ending.abort();
      const timer = setTimeout(end, limits.timeoutMs);
      limits.signal?.addEventListener("abort", end);
      try {
        const options = { recursive: below, fromRevision, signal: ending.signal };
        for await (const event of quorate.watch(path, options)) {
          yield { path: event.path, revision: event.revision, text: event.entry?.text() ?? null };
        }
      } finally {
        clearTimeout(timer);
        limits.signal?.removeEventListener("abort", end);
      }
    },
  };
}

function storedOf(entry: Entry): Stored {
  const { path, createRevision, modRevision } = entry;
  return { path, text: entry.text(), createRevision, modRevision };
}

function compareOf(condition: Condition) {
  const { path } = condition;
  if (condition.kind !== "text") return compare[condition.kind](path).equals(condition.revision);
  return condition.text === null ? compare.missing(path) : compare.value(path).equals(condition.text);
}

function opOf(write: Write) {
  if (write.kind === "deleteBelow") return op.delete(write.path, { recursive: true });
  return op.put(write.path, write.text, write.lease === undefined ? {} : { lease: Number(write.lease) });
}
