import { statSync } from "node:fs";
import { expect, it, onTestFinished, vi } from "vitest";
import { del, put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { storageBounds } from "../bounds.ts";
import { connect } from "../sqlite.ts";
import { encodeParts } from "./delta-parts.ts";
import { contentIn, contentOf, save, sql, temporaryDirectory } from "./state.test-support.ts";
import { copyState } from "./state-copy.ts";
import { openStateDatabase } from "./state-tables.ts";
import { StateVerification } from "./state-verification.ts";
import { StateWriter } from "./state-writer.ts";

const KEYS = 600;
/** The allowed size of the write-ahead log: a quarter of the state file. */
const LOG_BYTES_MAX = 600_000;

/**
 * Creates a file in which every second value has just been compacted, so that deleting them touches every
 * page.
 */
function compacted() {
  vi.spyOn(storageBounds, "deletedChangesMax", "get").mockReturnValue(8);
  vi.spyOn(storageBounds, "stateCheckpointBytes", "get").mockReturnValue(LOG_BYTES_MAX / 2);
  const { stateFile: file, outgoingFile: copy } = temporaryDirectory();
  const t = new TestMachine();
  for (let key = 0; key < KEYS; key += 1) t.run(put(`/${key % 2}/${key}`, new Uint8Array(3_000)));
  t.run(del("/0", { subtree: true }));
  t.run(put("/last"));
  save(t, file);
  t.run({ kind: "compact", revision: t.machine.revision });
  const db = openStateDatabase(file);
  onTestFinished(() => void db.close());
  const writer = new StateWriter(db, file);
  for (const part of encodeParts(t.machine.takeDelta())) if (part !== undefined) writer.write(part);
  const expectCompacted = (checked: string): void => {
    expect(contentIn(checked)).toEqual(contentOf(t.machine));
    expect(sql(checked, "SELECT count(*) FROM large_value")).toBe(KEYS / 2);
  };
  return { file, copy, db, writer, expectCompacted };
}

it("deleting compacted changes keeps the write-ahead log bounded, and pauses while a reader blocks checkpoints", () => {
  const { file, writer, expectCompacted } = compacted();
  const reader = connect(file).exec("BEGIN; SELECT count(*) FROM change");
  const isDone = writer.deletePending(Number.POSITIVE_INFINITY);
  reader.close();
  expect(isDone).toBe(false);
  writer.deleteAllPending();
  expect(statSync(`${file}-wal`).size).toBeLessThan(LOG_BYTES_MAX);
  expectCompacted(file);
});

it("finishes deleting compacted changes at the next start", () => {
  const { file, db, expectCompacted } = compacted();
  db.close();
  expectCompacted(file);
});

it("leaves compacted changes out of a copy", () => {
  const { file, copy, expectCompacted } = compacted();
  copyState(file, copy);
  expect(sql(copy, "SELECT count(*) FROM change")).toBe(KEYS / 2 + 1);
  expectCompacted(copy);
});

it("a scrub does not report compacted changes as missing if they are deleted while it runs", () => {
  vi.spyOn(storageBounds, "scrubRoundBytes", "get").mockReturnValue(1_000_000);
  const { file, db, writer } = compacted();
  const pass = new StateVerification(db, file);
  writer.onDeleted = (seqs) => pass.deleted(seqs);
  pass.round(writer.changes);
  expect(pass.isDone).toBe(false);
  writer.deleteAllPending();
  pass.round(writer.changes);
  expect(pass.isDone).toBe(true);
});
