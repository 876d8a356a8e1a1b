import { expect, it, onTestFinished } from "vitest";
import { leaseIdOf } from "../../state-machine/index.ts";
import { CorruptData } from "../errors.ts";
import { save, sql, temporaryDirectory, withLargeValues } from "./state.test-support.ts";
import { copyState } from "./state-copy.ts";
import { openStateDatabase } from "./state-tables.ts";
import { StateUpkeep } from "./state-upkeep.ts";
import { verifyState } from "./state-verification.ts";
import { StateWriter } from "./state-writer.ts";

/** Creates a state with a row in every table, and three functions that verify it in different ways. */
function filled() {
  const { stateFile: file, outgoingFile } = temporaryDirectory();
  const t = withLargeValues(3);
  for (const id of [-(2n ** 63n), 7n, 2n ** 63n - 1n]) t.lease({ lease: leaseIdOf(id), allowsAnyId: true });
  t.run({ kind: "quota", key: "/k", keysMax: 9, bytesMax: 0 });
  t.run({ kind: "historyId", id: "0123456789abcdef" });
  t.run({ kind: "limits", spaceBytesMax: 1e9, sessionResultBytesMax: 1e6, txnOperationsMax: 500 });
  t.run({
    kind: "member",
    memberId: 1,
    name: "n1",
    peerAddress: "",
    clientEndpoint: "",
    format: 1,
    incarnation: "a",
  });
  save(t, file);
  const db = openStateDatabase(file);
  onTestFinished(() => void db.close());
  const scrub = (): void => new StateUpkeep(db, new StateWriter(db, file)).round(0);
  return { t, file, checks: [scrub, () => copyState(file, outgoingFile), () => verifyState(db, file)] };
}

const tables = "change large_value lease member meta quota limits request_limits history inventory".split(
  " ",
);

it.each([
  ...tables.map((table) => `DELETE FROM ${table}`),
  "DELETE FROM change WHERE seq = 2",
  "UPDATE lease SET id = 6 WHERE id = 7",
  "UPDATE member SET record = x'ff'",
  "UPDATE quota SET keys_max = 8",
  "UPDATE inventory SET applied_index = 1",
  "ALTER TABLE quota RENAME keys_max TO keys_may",
])("scrub, copy and verification detect: %s", (damage) => {
  const { file, checks } = filled();
  sql(file, damage);
  for (const check of checks) expect(check).toThrow(CorruptData);
});

it.each([2, 74])("makes no copy that a restore would reject for its format, %i", (format) => {
  const { file } = filled();
  sql(file, `PRAGMA user_version = ${format}`);
  expect(() => copyState(file, `${file}.copy`)).toThrow(CorruptData);
});

it("verification accepts an intact state file", () => {
  for (const check of filled().checks) expect(check).not.toThrow();
});

it("verification accepts a state last written by an older version, which does not update the expected row counts", () => {
  const { t, file, checks } = filled();
  sql(file, "ALTER TABLE inventory RENAME TO outdated");
  t.lease();
  save(t, file);
  sql(file, "DROP TABLE inventory");
  sql(file, "ALTER TABLE outdated RENAME TO inventory");
  for (const check of checks) expect(check).not.toThrow();
});
