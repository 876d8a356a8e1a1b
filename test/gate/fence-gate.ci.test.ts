import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fenceGate } from "@quorate/sdk";
import Database from "better-sqlite3";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { postgresPrograms } from "./postgres-programs.js";

const old = { key: "/locks/report", token: 7 };
const next = { key: "/locks/report", token: 12 };

describe("the gate on SQLite", () => {
  it("the SQL fencing check accepts the highest token, and rejects lower ones", () => {
    const db = new Database(":memory:");
    db.exec(`${fenceGate.table}; CREATE TABLE report (state TEXT); INSERT INTO report VALUES ('new')`);
    const write = db.transaction((lock: typeof old, state: string) => {
      fenceGate.check(lock, db.prepare(fenceGate.sqlite).all(lock.key, lock.token));
      db.prepare("UPDATE report SET state = ?").run(state);
    });
    const state = (): unknown => db.prepare("SELECT state FROM report").pluck().get();
    write(old, "begun");
    write(old, "half");
    write(next, "anew");
    expect(() => write(old, "late")).toThrow(expect.objectContaining({ code: "FENCED" }));
    expect(state()).toBe("anew");
    write({ key: "/locks/other", token: 1 }, "another lock");
    expect(() => write({ ...next, token: 11 }, "late")).toThrow(
      "/locks/report: an owner with a higher token than 11",
    );
    expect(state()).toBe("another lock");
    expect(() => fenceGate.check({ ...next, shared: true }, [])).toThrow(/has shared owners/);
    db.close();
  });
});

const programs = postgresPrograms();
if (programs === undefined) console.warn("PostgreSQL is not installed: the gate is not tested on it");

describe.runIf(programs !== undefined)("the gate on PostgreSQL", () => {
  const bin = programs ?? "";
  // PostgreSQL refuses to run as root.
  const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
  let dir: string;
  let server: ChildProcess;

  /** Executes statements one after the other, and returns what they print. */
  const sql = (...statements: string[]): string =>
    execFileSync(
      join(bin, "psql"),
      ["-h", dir, "-U", "test", "-d", "postgres", "-qtA", "-v", "ON_ERROR_STOP=1"],
      {
        encoding: "utf8",
        stdio: "pipe",
        input: statements.map((each) => `${each};`).join("\n"),
        ...nobody,
      },
    ).trim();
  const prepared = `PREPARE gate (text, bigint) AS ${fenceGate.postgresql}`;
  const rows = (owner: typeof old): string[] =>
    sql(prepared, `EXECUTE gate('${owner.key}', ${owner.token})`)
      .split("\n")
      .filter((row) => row !== "");

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "quorate-postgres-"));
    if (nobody.uid !== undefined) chownSync(dir, nobody.uid, nobody.gid);
    const data = join(dir, "data");
    execFileSync(join(bin, "initdb"), ["-D", data, "-U", "test", "-A", "trust", "--no-sync"], nobody);
    const flags = ["-D", data, "-k", dir, "-c", "listen_addresses=", "-c", "fsync=off"];
    server = spawn(join(bin, "postgres"), flags, { ...nobody, stdio: "ignore" });
    for (;;) {
      try {
        sql(fenceGate.table);
        return;
      } catch (error) {
        if (server.exitCode !== null) throw error;
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
    }
  });

  afterAll(async () => {
    server.kill("SIGINT");
    if (server.exitCode === null) await once(server, "exit");
    rmSync(dir, { recursive: true, force: true });
  });

  it("the SQL fencing check accepts the highest token, and rejects lower ones", () => {
    fenceGate.check(old, rows(old));
    fenceGate.check(old, rows(old));
    fenceGate.check(next, rows(next));
    expect(() => fenceGate.check(old, rows(old))).toThrow(expect.objectContaining({ code: "FENCED" }));
    fenceGate.check(next, rows(next));
  });

  it("a stale owner blocks on the new owner's transaction, and is then rejected", async () => {
    const begun = spawn(join(bin, "psql"), ["-h", dir, "-U", "test", "-d", "postgres", "-qtA"], nobody);
    const told = once(begun.stdout, "data");
    begun.stdin.write(`${prepared}; BEGIN; EXECUTE gate('/locks/slow', 2);\n`);
    await told;
    const late = spawn(join(bin, "psql"), ["-h", dir, "-U", "test", "-d", "postgres", "-qtA"], nobody);
    let printed = "";
    late.stdout.on("data", (data) => {
      printed += data;
    });
    late.stdin.end(`${prepared}; EXECUTE gate('/locks/slow', 1);\n`);
    await new Promise((resolve) => setTimeout(resolve, 300));
    expect(late.exitCode).toBeNull();
    begun.stdin.end("COMMIT;\n");
    await once(late, "exit");
    expect(printed).toBe("");
  });
});
