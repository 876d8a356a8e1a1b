// Usage: node fill.mjs STORE FOLDER... Appends the entries that create a store to the logs of stopped nodes.
// All logs must end with the same entry.
import { encodeBatch } from "../../../../server/src/codec/command-codec.ts";
import type { LogEntry } from "../../../../server/src/raft/index.ts";
import type { CommandBody, Put } from "../../../../server/src/state-machine/index.ts";
import { LogStore } from "../../../../server/src/storage/log/log-store.ts";

const ENTRY_COMMANDS = 500;
const ENTRY_BYTES = 1_000_000;
const ENTRIES_PER_WRITE = 8;
const DAY_MS = 86_400_000;

function put(key: string, valueBytes: number): Put {
  const plain = { sequential: false, returnPrevious: false, ignoreValue: false, ignoreLease: false };
  return { kind: "put", key, value: "v".repeat(valueBytes), lease: 0, ...plain };
}

function* repeat<Body>(count: number, body: (at: number) => Body): Generator<Body> {
  for (let at = 0; at < count; at += 1) yield body(at);
}

/** The contents of each store, which `turns/stores.ts` describes. */
const stores: Readonly<Record<string, () => Iterable<CommandBody>>> = {
  *keys() {
    yield* repeat(500_000, (at) => put(`/stored/flat/${at}`, 64));
    yield* repeat(500_000, (at) => put(`/stored/deep/${at % 1_000}/${at}`, 64));
  },
  leases: () => repeat(1_000_000, () => ({ kind: "grant", ttlMs: DAY_MS, lease: 0, session: false })),
  versions: () => repeat(100_000, () => put("/stored/key", 64)),
  sessions: () => repeat(10_000, () => ({ kind: "grant", ttlMs: DAY_MS, lease: 0, session: true })),
  values: () => repeat(200, (at) => put(`/stored/${at}`, 1_048_576)),
};

function* encodeEntries(bodies: Iterable<CommandBody>): Generator<Uint8Array> {
  const outside = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined };
  const encoded = (bodies: readonly CommandBody[]): Uint8Array =>
    encodeBatch({ origin: 1n, batchId: 1, commands: bodies.map((body) => ({ ...outside, body })) });
  let batch: CommandBody[] = [];
  let bytes = 0;
  for (const body of bodies) {
    batch.push(body);
    if (body.kind === "put") bytes += body.value.length;
    if (batch.length < ENTRY_COMMANDS && bytes < ENTRY_BYTES) continue;
    yield encoded(batch);
    batch = [];
    bytes = 0;
  }
  if (batch.length > 0) yield encoded(batch);
}

const [store = "", ...folders] = process.argv.slice(2);
const logs = folders.map((folder) => new LogStore(folder));
const ends = new Set(logs.map((log) => `${log.lastIndex()} of term ${log.term(log.lastIndex())}`));
if (ends.size !== 1) throw new Error(`the logs end at ${[...ends].join(", ")}`);
const [first] = logs;
const bodies = stores[store];
if (first === undefined || bodies === undefined) throw new Error("usage: fill.mjs STORE FOLDER...");
const term = first.term(first.lastIndex());
let group: LogEntry[] = [];
/** Batch many entries per write, because every write is synced. */
const write = (): void => {
  for (const log of logs) log.write(undefined, group);
  group = [];
};
for (const data of encodeEntries(bodies())) {
  group.push({ index: first.lastIndex() + group.length + 1, term, kind: "commands", data });
  if (group.length === ENTRIES_PER_WRITE) write();
}
if (group.length > 0) write();
process.stdout.write(String(first.lastIndex()));
for (const log of logs) log.close();
