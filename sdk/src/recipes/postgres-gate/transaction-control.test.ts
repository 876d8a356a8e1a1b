import { expect, it } from "vitest";
import { transactionControlIn } from "./transaction-control.ts";

const atomic = "CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END";

it.each([
  ["begin", "BEGIN"],
  ["START TRANSACTION", "START"],
  ["UPDATE a SET b = $1; commit; SELECT $2", "COMMIT"],
  ["-- it's done\r\n/* a /* b */ ' */ END;", "END"],
  ["SELECT 'c:\\'; ABORT", "ABORT"],
  ["SELECT a$b$, date'\\'; ROLLBACK AND CHAIN", "ROLLBACK"],
  ["PREPARE TRANSACTION 'a'", "PREPARE TRANSACTION"],
  [`${atomic}; COMMIT`, "COMMIT"],
])("finds the transaction control in %j", (sql, command) => {
  expect(transactionControlIn(sql)).toBe(command);
});

it.each([
  "SAVEPOINT a; ROLLBACK TO a; rollback work to savepoint a; RELEASE a",
  `SELECT 'it''s; COMMIT', "; END", E'a''\\'; COMMIT' -- ; COMMIT`,
  "DO $body$ BEGIN PERFORM $$;$$; END $body$",
  "PREPARE transactions AS SELECT 1",
  "SELECT '; COMMIT",
  atomic,
])("finds none in %j", (sql) => {
  expect(transactionControlIn(sql)).toBeUndefined();
});

it("reads a statement with a very long literal", () => {
  expect(transactionControlIn(`SELECT E'${"x".repeat(20_000_000)}'; COMMIT`)).toBe("COMMIT");
});
