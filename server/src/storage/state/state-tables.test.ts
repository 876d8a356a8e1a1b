import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { openDatabase } from "../sqlite.js";
import { addUsers, formatOf, prepareTables, USERS_STATE_FORMAT } from "./state-tables.js";

const folder = mkdtempSync(join(tmpdir(), "quorate-state-tables-"));
afterAll(() => rmSync(folder, { recursive: true }));

it("adds the user column as ALTER TABLE would, and preserves existing rows", () => {
  const definitions = ["added", "altered"].map((name) => {
    const db = openDatabase(join(folder, name));
    prepareTables(db, name);
    db.exec("INSERT INTO change VALUES (1, 1, x'2f61', 1, x'', 1, 1, 0, 7)");
    // Prepare this statement before the column is added.
    const select = db.prepare<[], { user?: string }>("SELECT * FROM change ORDER BY seq");
    expect(select.get()?.user).toBeUndefined();
    if (name === "added") addUsers(db);
    else db.exec("ALTER TABLE change ADD COLUMN user TEXT NOT NULL DEFAULT ''");
    db.exec("INSERT INTO change VALUES (2, 2, x'2f61', 0, NULL, 0, 0, 0, 7, 'ann')");
    expect(select.all().map(({ user }) => user)).toEqual(["", "ann"]);
    expect(db.pragma("integrity_check", { simple: true })).toBe("ok");
    if (name === "added") expect(formatOf(db)).toBe(USERS_STATE_FORMAT);
    const sql = db.prepare<[], string>("SELECT sql FROM sqlite_schema WHERE name = 'change'").pluck().get();
    db.close();
    return sql;
  });
  expect(definitions[0]).toBe(definitions[1]);
});
