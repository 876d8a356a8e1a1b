import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Event } from "#proto/etcd";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { EtcdClient } from "./etcd-client.ts";

const bytes = (text: string): Uint8Array => Buffer.from(text);
const textOf = (value: Uint8Array | undefined): string => Buffer.from(value ?? []).toString();

/** Number of sequential node kills, which include the leader. */
const KILLS = 5;
const DOWN_MS = 700;
const UP_MS = 1_500;

let cluster: LocalCluster;
let clients: EtcdClient[];

beforeAll(async () => {
  cluster = await LocalCluster.start({ etcd: true, defaultTimeouts: true });
  clients = cluster.etcdEndpoints.map((endpoint) => new EtcdClient(endpoint));
});

afterAll(async () => {
  for (const client of clients ?? []) client.close();
  await cluster?.[Symbol.asyncDispose]();
});

/** Tries each node until one responds, so a write may be applied twice. */
async function anywhere<Answer>(ask: (client: EtcdClient) => Promise<Answer>): Promise<Answer> {
  for (let at = 0; ; at += 1) {
    try {
      return await ask(clients[at % clients.length] as EtcdClient);
    } catch (error) {
      if (at > 300) throw error;
      await sleep(50);
    }
  }
}

/**
 * Watches all keys until `isOver`. When a stream ends, resumes on another node after the last revision
 * received.
 */
async function follow(
  first: number,
  filters: number[],
  from: bigint,
  isOver: (event: Event) => boolean,
): Promise<Event[]> {
  const seen: Event[] = [];
  let next = from;
  for (let at = first; ; at += 1) {
    const watch = (clients[at % clients.length] as EtcdClient).watch();
    const request = { key: bytes("/w/"), rangeEnd: bytes("/w0"), startRevision: next, prevKv: true, filters };
    watch.send({ case: "createRequest", value: request as never });
    let taken = 0;
    try {
      for (;;) {
        const answers = await watch.until((all) => all.length > taken);
        for (const { events, canceled, cancelReason } of answers.slice(taken)) {
          if (canceled) throw new Error(cancelReason);
          seen.push(...events);
          // A revision is never split across responses, so resuming after the last one misses nothing.
          next = events.length === 0 ? next : (events.at(-1)?.kv?.modRevision ?? 0n) + 1n;
          if (events.some(isOver)) return seen;
        }
        taken = answers.length;
      }
    } catch {
      await sleep(50);
    } finally {
      watch.end();
    }
  }
}

it("watches are ordered, unique, atomic, resumable and reliable while nodes are killed", async () => {
  const { header } = await anywhere((client) =>
    client.call("put", { key: bytes("/before"), value: bytes("0") }),
  );
  const from = (header?.revision ?? 0n) + 1n;
  const isLast = ({ kv }: Event): boolean => textOf(kv?.key) === "/w/last";
  const following = [0, 1, 2].map((first) => follow(first, [], from, isLast));
  const puts = follow(0, [1], from, isLast);
  let isOver = false;
  let written = 0;
  const writing = (async () => {
    for (; !isOver; written += 1) {
      const value = bytes(String(written));
      // Write two keys atomically, with an occasional delete.
      const pair = ["/w/a", "/w/b"].map((key) => ({
        request: { case: "requestPut" as const, value: { key: bytes(key), value } },
      }));
      await anywhere((client) => client.call("txn", { success: pair }));
      if (written % 5 === 0) await anywhere((client) => client.call("deleteRange", { key: bytes("/w/a") }));
    }
    await anywhere((client) => client.call("put", { key: bytes("/w/last") }));
  })();
  for (let kill = 0; kill < KILLS; kill += 1) {
    const index = kill % 2 === 0 ? await cluster.killLeader() : kill % cluster.size;
    if (kill % 2 === 1) await cluster.kill(index);
    await sleep(DOWN_MS);
    cluster.launch(index);
    await sleep(UP_MS);
  }
  isOver = true;
  await writing;
  const [events = [], ...others] = await Promise.all(following);
  const plain = (all: readonly Event[]) =>
    all.map(({ type, kv, prevKv }) => [
      type,
      textOf(kv?.key),
      textOf(kv?.value),
      kv?.modRevision,
      textOf(prevKv?.value),
    ]);
  // All watchers must have received exactly the same events.
  for (const other of others) expect(plain(other)).toEqual(plain(events));
  expect(plain(await puts)).toEqual(plain(events.filter(({ type }) => type === 0)));
  const state = new Map<string, { value: string; version: bigint }>();
  let revision = from - 1n;
  for (const { type, kv, prevKv } of events) {
    const key = textOf(kv?.key);
    const at = kv?.modRevision ?? 0n;
    expect(at).toBeGreaterThanOrEqual(revision);
    revision = at;
    const before = state.get(key);
    expect([at, prevKv === undefined ? undefined : textOf(prevKv.value)]).toEqual([at, before?.value]);
    if (type === 1) state.delete(key);
    else {
      // No earlier version of the key was skipped.
      expect([at, kv?.version]).toEqual([at, (before?.version ?? 0n) + 1n]);
      state.set(key, { value: textOf(kv?.value), version: kv?.version ?? 0n });
    }
  }
  const pairs = events.filter(({ type, kv }) => type === 0 && textOf(kv?.key) !== "/w/last");
  for (let at = 0; at < pairs.length; at += 2) {
    expect([pairs[at]?.kv?.modRevision, textOf(pairs[at]?.kv?.value)]).toEqual([
      pairs[at + 1]?.kv?.modRevision,
      textOf(pairs[at + 1]?.kv?.value),
    ]);
  }
  // Every acknowledged write was delivered.
  const values = new Set(pairs.map(({ kv }) => textOf(kv?.value)));
  expect(values.size).toBe(written);
  expect(written).toBeGreaterThan(KILLS);
});
