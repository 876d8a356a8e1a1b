import { statSync } from "node:fs";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { bounds } from "../../bounds.ts";
import { authKey, leaseIdOf } from "../../state-machine/index.ts";
import { del, put } from "../../state-machine/machine.test-support.ts";
import { storageBounds } from "../bounds.ts";
import { CorruptData } from "../errors.ts";
import { rowChecksum } from "./change-row.ts";
import {
  contentIn,
  contentOf,
  largeValue,
  save,
  sql,
  temporaryDirectory,
  withLargeValues,
} from "./state.test-support.ts";
import { openStateDatabase } from "./state-tables.ts";
import { StateUpkeep } from "./state-upkeep.ts";
import { StateWriter } from "./state-writer.ts";

let file: string;

beforeEach(() => {
  file = temporaryDirectory().stateFile;
  // Limit each scrub round to five values.
  vi.spyOn(storageBounds, "scrubRoundBytes", "get").mockReturnValue(50_000);
});

function open() {
  const db = openStateDatabase(file);
  onTestFinished(() => void db.close());
  const writer = new StateWriter(db, file);
  return { writer, upkeep: new StateUpkeep(db, writer) };
}

describe("the scrub", () => {
  it.each([
    "UPDATE large_value SET bytes = zeroblob(10000) WHERE seq = 8",
    "UPDATE large_value SET bytes = (SELECT bytes FROM large_value WHERE seq = 7) WHERE seq = 8",
    "DELETE FROM large_value WHERE seq = 8",
    "UPDATE change SET value = zeroblob(16) WHERE seq = 8",
  ])("the scrub detects corruption in the round that reaches it: %s", (damage) => {
    save(withLargeValues(10), file);
    sql(file, damage);
    const { upkeep } = open();
    upkeep.round(0);
    expect(() => upkeep.round(0)).toThrow("change 8 does not match its checksum");
  });

  it("the scrub starts another pass after its interval", () => {
    save(withLargeValues(3), file);
    const { upkeep } = open();
    upkeep.round(0);
    sql(file, "UPDATE large_value SET bytes = zeroblob(10000) WHERE seq = 1");
    upkeep.round(storageBounds.scrubIntervalMs - 1);
    expect(() => upkeep.round(storageBounds.scrubIntervalMs)).toThrow(CorruptData);
  });
});

describe("a large value in its row, as old releases stored it", () => {
  function storeValuesInRows(): void {
    const db = openStateDatabase(file);
    const rows = db
      .prepare(
        "SELECT seq, revision, key, put, bytes AS value, create_revision AS createRevision, version, CAST(lease AS TEXT) AS lease, user FROM change JOIN large_value USING (seq)",
      )
      .all();
    for (const row of rows) {
      const checksum = rowChecksum({ ...row, put: 1, lease: leaseIdOf(BigInt(row.lease)) });
      db.prepare("UPDATE change SET value = ?, put = ?, checksum = ? WHERE seq = ?").run(
        row.value,
        1,
        checksum,
        row.seq,
      );
    }
    db.exec("DELETE FROM large_value").close();
  }

  it("is moved by the scrub, which preserves the state after every round, and resumes after a restart", () => {
    const t = withLargeValues(12);
    const lease = leaseIdOf(2n ** 60n + 1n);
    t.lease({ lease, allowsAnyId: true });
    t.run(put(authKey("role", "large"), "{}".padEnd(2_000)));
    t.enableAuth("anna").by("anna", put("/k/1", largeValue(0), { lease }));
    t.by("anna", put("/small", "v".repeat(bounds.inlineValueBytesMax)));
    save(t, file);
    storeValuesInRows();
    open().upkeep.round(0);
    const { upkeep } = open();
    for (const moved of [5, 10, 13]) {
      upkeep.round(0);
      expect(sql(file, "SELECT count(*) FROM large_value")).toBe(moved);
      expect(contentIn(file)).toEqual(contentOf(t.machine));
    }
  });

  it("gets no valid checksum if it is corrupt", () => {
    save(withLargeValues(1), file);
    storeValuesInRows();
    sql(file, "UPDATE change SET value = zeroblob(10000)");
    const { upkeep } = open();
    expect(() => upkeep.round(0)).toThrow(CorruptData);
    expect(sql(file, "SELECT count(*) FROM large_value")).toBe(0);
  });
});

it("the vacuum frees the space of compacted values in bounded rounds, unless the amount is small", () => {
  const t = withLargeValues(200);
  save(t, file);
  t.run(del("/k", { subtree: true }));
  t.run(put("/kept", largeValue(0)));
  t.run({ kind: "compact", revision: t.machine.revision });
  save(t, file);
  const { size } = statSync(file);
  const { upkeep } = open();
  upkeep.round(0);
  expect(statSync(file).size).toBe(size);
  vi.spyOn(storageBounds, "stateFreeBytesKept", "get").mockReturnValue(65_536);
  vi.spyOn(storageBounds, "vacuumRoundBytes", "get").mockReturnValue(524_288);
  upkeep.round(0);
  expect(statSync(file).size).toBe(size - 524_288);
  for (let round = 0; round < 5; round += 1) upkeep.round(0);
  expect(statSync(file).size).toBeLessThan(size / 10);
  expect(contentIn(file)).toEqual(contentOf(t.machine));
});
