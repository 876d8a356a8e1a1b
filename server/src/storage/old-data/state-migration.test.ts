import { expect, it } from "vitest";
import { del, put } from "../../state-machine/machine.test-support.ts";
import { connect } from "../sqlite.ts";
import {
  contentIn,
  contentOf,
  save,
  sql,
  temporaryDirectory,
  withLargeValues,
} from "../state/state.test-support.ts";
import { BASE_STATE_FORMAT, openStateDatabase, STATE_FORMAT } from "../state/state-tables.ts";
import { OLD_DELETING_FLAG } from "./state-migration.ts";

/** Returns the name, type and default of each column of each table. */
function columnsOf(file) {
  const db = connect(file);
  const tables = db
    .prepare("SELECT name FROM sqlite_schema WHERE type = 'table' ORDER BY name")
    .pluck()
    .all();
  const columns = tables.map((table) => [table, db.pragma(`table_info(${table})`)]);
  db.close();
  return columns;
}

it.each([
  [
    4,
    [
      "ALTER TABLE change DROP COLUMN user",
      "DROP TABLE history",
      "DROP TABLE large_value",
      "DROP TABLE request_limits",
    ],
  ],
  [10, ["ALTER TABLE change DROP COLUMN user"]],
  [10, ["DROP TABLE request_limits"]],
  [10, ["DROP TABLE meta_extension"]],
  [10 | OLD_DELETING_FLAG, []],
])("gives a file of format %i the schema of a new one, after %j", (format, removals) => {
  const { stateFile: file } = temporaryDirectory();
  const t = withLargeValues(0);
  t.run(put("/before", "kept"));
  save(t, file);
  const current = columnsOf(file);
  for (const statement of [...removals, `PRAGMA user_version = ${format}`]) sql(file, statement);

  openStateDatabase(file).close();
  expect(columnsOf(file)).toEqual(current);
  expect([sql(file, "PRAGMA user_version"), sql(file, "PRAGMA integrity_check")]).toEqual([
    BASE_STATE_FORMAT,
    "ok",
  ]);
  t.enableAuth("anna").by("anna", put("/after", "v".repeat(5_000)));
  save(t, file);
  expect(contentIn(file)).toEqual(contentOf(t.machine));
});

it("raises the format only at feature level 16, and then stores times and deadlines", () => {
  const { stateFile: file } = temporaryDirectory();
  const t = withLargeValues(0);
  t.stamp = { timeMs: 1_800_000_000_123, ledMs: 40 };
  t.reachLevel(15);
  t.run(put("/before", "kept"));
  save(t, file);
  expect(sql(file, "PRAGMA user_version")).toBe(BASE_STATE_FORMAT);

  t.reachLevel(16);
  t.on(t.session(), 1, put("/before", "v".repeat(5_000), { ttlMs: 9_000, returnPrevious: true }));
  t.run(put("/small", "v"));
  t.enableAuth("7 up").by("7 up", put("/expiring", "v", { ttlMs: 7_000 }));
  t.run(del("/small"));
  t.run({ kind: "raise", revision: 0, continues: ["aa", "bb"] });
  save(t, file);
  openStateDatabase(file).close();
  expect(sql(file, "PRAGMA user_version")).toBe(STATE_FORMAT);
  expect(contentIn(file)).toEqual(contentOf(t.machine));
});
