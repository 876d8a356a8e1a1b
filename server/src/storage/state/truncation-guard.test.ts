import { statSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { connect } from "../sqlite.ts";
import { temporaryDirectory } from "./state.test-support.ts";
import { openStateDatabase } from "./state-tables.ts";
import { StateWriter } from "./state-writer.ts";
import { TruncationGuard } from "./truncation-guard.ts";

it.each(["the node", "another program"])("a file that %s shrinks in a checkpoint is not truncated", (who) => {
  const { stateFile } = temporaryDirectory();
  const db = openStateDatabase(stateFile);
  const other = connect(stateFile);
  const writer = new StateWriter(db, stateFile);
  const guard = new TruncationGuard(db);
  writer.guard = guard;
  onTestFinished(() => {
    for (const each of [guard, other, db]) each.close();
  });
  db.exec("INSERT INTO member VALUES (1, zeroblob(1000000))");
  writer.sync();
  const before = statSync(stateFile).size;
  if (who === "another program") other.exec("BEGIN; SELECT 1 FROM meta");
  db.exec("DELETE FROM member; PRAGMA incremental_vacuum");
  expect(writer.sync()).toBe(who === "the node");
  if (who === "another program") other.exec("COMMIT; PRAGMA wal_checkpoint(TRUNCATE)");
  expect(statSync(stateFile).size).toBeLessThan(before);
  expect(writer.sync()).toBe(true);
});
