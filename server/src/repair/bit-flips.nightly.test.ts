import { closeSync, cpSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { encodeSnapshotFile } from "#common/backup/snapshot-file";
import { eventually } from "../../../test/eventually.ts";
import type { Node } from "../node/node.ts";
import { ready, startSingleNode, submit } from "../node/single-node.test-support.ts";
import type { Change, Entry } from "../state-machine/index.ts";
import { del, put, range, seeded, txn } from "../state-machine/machine.test-support.ts";
import { storageBounds } from "../storage/bounds.ts";
import { type DataDirectory, openDataDirectory } from "../storage/data-directory.ts";
import { connect } from "../storage/sqlite.ts";
import {
  contentIn,
  contentOf,
  largeValue,
  sql,
  temporaryDirectory,
} from "../storage/state/state.test-support.ts";
import { restoreSnapshot } from "./snapshot-restore.ts";

const SEED = Number(process.env.QUORATE_SEED ?? 1);
const FLAGS = ["--txn-operations-max", "2000"];
const PAGE_BYTES = 8_192;
/** The regions to corrupt, in each kind of page of each table and index. */
const REGIONS = ["row count", "header", "row pointers", "content", "content", "content"] as const;

/** Fills every table. The last value is large, so a restarted node has no history in memory. */
async function fill(directory: DataDirectory): Promise<void> {
  const node = await startSingleNode(directory, [], FLAGS);
  await ready(node);
  await eventually(() => sql(directory.stateFile, "SELECT 1 FROM sqlite_schema WHERE name = 'large_value'"));
  await submit(
    node,
    txn(
      [],
      Array.from({ length: storageBounds.deletedChangesMax }, (_, key) => put(`/old/${key}`)),
    ),
  );
  await submit(node, del("/old", { subtree: true }));
  for (const lease of [1, 2, 3])
    await submit(node, { kind: "grant", ttlMs: 3_600_000, lease, session: false });
  await submit(node, { kind: "quota", key: "/k", keysMax: 1_000, bytesMax: 0 });
  for (let at = 0; at <= 120; at += 1) {
    const value = at % 20 === 0 ? largeValue(at) : String(at).repeat(100);
    await submit(node, at % 11 === 0 ? del(`/k/${at % 30}`) : put(`/k/${at % 30}`, value, { lease: at % 4 }));
  }
  await submit(node, { kind: "compact", revision: 40 });
  await node.stop();
}

/** Returns the page offsets, grouped by table or index and by page type. */
function pagesOf(file: string): Map<string, number[]> {
  const db = connect(file);
  // This also makes the node's connections drop their cached pages.
  db.pragma("wal_checkpoint(TRUNCATE)");
  const rows = db
    .prepare<[], [string, string]>(
      "SELECT name || ' ' || pagetype, json_group_array(pgoffset) FROM dbstat GROUP BY 1",
    )
    .raw()
    .all();
  db.close();
  return new Map([
    ...rows.map(([name, offsets]) => [name, JSON.parse(offsets)] as const),
    ["pointer map", [PAGE_BYTES]],
  ]);
}

function flip(file: string, kind: string, region: (typeof REGIONS)[number], random: () => number): void {
  const below = (count: number): number => Math.floor(random() * count);
  const pick = (numbers: readonly number[]): number => numbers[below(numbers.length)] ?? 0;
  const offset = pick(pagesOf(file).get(kind) ?? []);
  const page = readFileSync(file).subarray(offset, offset + PAGE_BYTES);
  // The first page begins with the header of the file.
  const header = offset === 0 ? 100 : 0;
  const at = {
    "row count": header + 4,
    header: below(header + 8),
    "row pointers": header + 8 + below(Math.min(64, 2 * page.readUInt16BE(header + 3))),
    content: pick([...page.keys()].filter((index) => page[index] !== 0)),
  }[region];
  const byte = page.readUInt8(at);
  // A lower row count hides rows without damaging any.
  const bit = region === "row count" ? byte & -byte || 1 : 1 << below(8);
  const descriptor = openSync(file, "r+");
  writeSync(descriptor, Uint8Array.of(byte ^ bit), 0, 1, offset + at);
  closeSync(descriptor);
}

const shown = (entry: Entry | undefined): string =>
  JSON.stringify(entry && { ...entry, value: Buffer.from(entry.value).toString("latin1") });

/**
 * Collects the results of watching the whole history and of reading at many revisions. Throws if the node
 * fails.
 */
function observe({ machine, watches }: Node, seen: unknown[]): void {
  const events = (changes: readonly Change[]): void => {
    for (const { revision, key, entry } of changes) seen.push(`${revision} ${key} ${shown(entry)}`);
  };
  // The watch catches up within this call, so that its errors are thrown here.
  vi.useFakeTimers({ toFake: ["setImmediate"] });
  try {
    const wanted = { recursive: true, previous: false, puts: true, deletes: true, progress: false };
    const sink = { blocked: false, events, progress: vi.fn(), end: vi.fn() };
    const watch = watches.add({ kind: "path", key: "", ...wanted }, machine.compactedRevision, sink);
    vi.runAllTimers();
    watches.remove(watch);
  } finally {
    vi.useRealTimers();
  }
  for (let revision = machine.revision; revision >= machine.compactedRevision; revision -= 10) {
    const found = machine.read(range("/", { end: "", revision }));
    seen.push(found.kind === "range" && found.entries.map(({ entry }) => shown(entry)).join());
  }
}

/** Restores a copy of the state and returns its entries. */
async function restored(copy: string): Promise<unknown> {
  const state = readFileSync(copy);
  const to = join(temporaryDirectory().path, "new");
  const origin = { created: new Date().toISOString(), member: "n1", serverVersion: "1.0.0" };
  await restoreSnapshot(
    { from: copy, to, name: "n1", peerAddress: "127.0.0.1:1", raisedBy: undefined },
    encodeSnapshotFile({ ...origin, revision: 1, history: null, stateBytes: state.length }, [state]),
  );
  return Object(contentIn(join(to, "state.db"))).entries;
}

/** Damages the file of a running node, then reads everything and saves a snapshot. */
async function trial(template: DataDirectory, damage: (file: string) => void) {
  const { path } = temporaryDirectory();
  cpSync(template.path, path, { recursive: true });
  const directory = openDataDirectory(path);
  const fatal: unknown[] = [];
  const seen: unknown[] = [];
  const node = await startSingleNode(directory, fatal, FLAGS);
  try {
    await ready(node);
    const isWritten = () =>
      sql(directory.stateFile, "SELECT applied_index FROM meta") === node.status.lastIndex;
    await eventually(isWritten);
    damage(directory.stateFile);
    observe(node, seen);
    await node.stateCopies.copyTo(directory.outgoingFile);
    return { seen, copy: directory.outgoingFile, entries: Object(contentOf(node.machine)).entries };
  } catch (error) {
    // Damage to the pages that `TruncationGuard` reads looks like a truncation, which stops only writes.
    if (fatal.length === 0 && !node.hasLostFiles) throw error;
    return { seen };
  } finally {
    await node.stop();
  }
}

it("a flipped bit in any table or index of a running node is harmless, or stops the node or its writes", async () => {
  const template = temporaryDirectory();
  await fill(template);
  const intact = await trial(template, () => undefined);
  expect(intact.seen.length).toBeGreaterThan(80);
  const kinds = [...pagesOf(template.stateFile).keys()];
  expect(kinds).toEqual(
    expect.arrayContaining([
      "change internal",
      "large_value overflow",
      "request_limits leaf",
      "pending_deletion leaf",
    ]),
  );
  const random = seeded(SEED);
  let detected = 0;
  for (const kind of kinds) {
    for (const region of REGIONS) {
      const { seen, copy } = await trial(template, (file) => flip(file, kind, region, random));
      const place = `seed ${SEED}, ${kind}, ${region}`;
      expect(seen, place).toEqual(copy === undefined ? intact.seen.slice(0, seen.length) : intact.seen);
      if (copy === undefined) detected += 1;
      else await expect(restored(copy), place).resolves.toEqual(intact.entries);
    }
  }
  console.info(`${detected} of ${kinds.length * REGIONS.length} flips were detected`);
  expect(detected).toBeGreaterThan(2 * kinds.length);
});
