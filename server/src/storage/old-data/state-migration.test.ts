import { expect, it } from "vitest";
import { put } from "../../state-machine/machine.test-support.js";
import { connect } from "../sqlite.js";
import {
  contentIn,
  contentOf,
  save,
  sql,
  temporaryDirectory,
  withLargeValues,
} from "../state/state.test-support.js";
import { openStateDatabase, STATE_FORMAT } from "../state/state-tables.js";
import { OLD_DELETING_FLAG } from "./state-migration.js";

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
    STATE_FORMAT,
    "ok",
  ]);
  t.enableAuth("anna").by("anna", put("/after", "v".repeat(5_000)));
  save(t, file);
  expect(contentIn(file)).toEqual(contentOf(t.machine));
});
