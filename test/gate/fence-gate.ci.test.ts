import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connect, fenceGate, type Ownership } from "@quorate/sdk";
import { startCluster } from "@quorate/testing";
import Database from "better-sqlite3";
import { Client, Pool } from "pg";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from "vitest";
import { root } from "../cli/cli-run.js";
import { eventually } from "../cluster/eventually.js";
import { codeBlocks } from "../readme/code-block.js";
import { Postgres } from "./postgres.js";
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

const manual = readFileSync(join(root, "docs/recipes.md"), "utf8");
const [recipe = "", create = "", prune = ""] = codeBlocks(
  manual.slice(manual.indexOf("## Fencing writes to a database")),
).map(({ code }) => code.trim());
const fenced = { code: "FENCED" };

describe.runIf(programs !== undefined)("the gate on PostgreSQL", () => {
  let postgres: Postgres;
  let pool: Pool;

  beforeAll(async () => {
    postgres = await Postgres.start(programs ?? "");
    await postgres.admin.query(`${create}; CREATE TABLE accounts (id INT PRIMARY KEY, balance INT)`);
  });
  afterAll(() => postgres[Symbol.asyncDispose]());

  beforeEach(async () => {
    await postgres.admin.query("TRUNCATE quorate_fence, accounts; INSERT INTO accounts VALUES (1, 100)");
    pool = new Pool({ ...postgres.settings, max: 2 });
  });
  afterEach(async () => {
    const left = [await postgres.connections("state LIKE 'idle in%'"), pool.totalCount - pool.idleCount];
    await pool.end();
    expect(left).toEqual([0, 0]);
  });

  const balance = async (): Promise<number> =>
    (await postgres.admin.query("SELECT balance FROM accounts")).rows[0].balance;

  /** Reads, waits for `pause`, and writes what it computed from the read. */
  const withdraw = (
    owner: Ownership,
    amount: number,
    pause?: () => Promise<unknown>,
    idleTimeoutMs?: number,
  ) =>
    fenceGate.transaction(
      pool,
      owner,
      async (db) => {
        const { rows } = await db.query<{ balance: number }>("SELECT balance FROM accounts");
        await pause?.();
        await db.query("UPDATE accounts SET balance = $1", [(rows[0]?.balance ?? 0) - amount]);
      },
      { idleTimeoutMs },
    );

  it("rejects a stale owner before its work runs, and does not block the current one", async () => {
    await withdraw(next, 10);
    const work = vi.fn();
    await expect(fenceGate.transaction(pool, old, work)).rejects.toMatchObject(fenced);
    expect(work).not.toHaveBeenCalled();
    await withdraw(next, 10);
    expect(await balance()).toBe(80);
  });

  it("makes a new owner wait for a transaction that has already read", async () => {
    let successor: Promise<void> | undefined;
    await withdraw(old, 30, () => {
      successor = withdraw(next, 50);
      return eventually(
        async () => (await postgres.connections("wait_event_type = 'Lock'")) === 1,
        "the wait",
      );
    });
    await successor;
    expect(await balance()).toBe(20);
  });

  it("ends the transaction of a paused owner, whose process survives and is told why", async () => {
    await expect(withdraw(old, 30, () => withdraw(next, 50), 2_000)).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
      message: expect.stringContaining("idle for 2 s"),
    });
    await Promise.all([withdraw(next, 5), withdraw(next, 5)]);
    expect(await balance()).toBe(40);
  });

  it("rolls back after an error, a failed statement that was ignored, or the loss of the lock", async () => {
    const failure = new Error("own");
    const lost = new AbortController();
    const spend = (owner: Ownership, then: (db: Pick<Client, "query">) => unknown) =>
      fenceGate.transaction(pool, owner, (db) =>
        db.query("UPDATE accounts SET balance = 0").then(() => then(db)),
      );
    await expect(spend(old, () => Promise.reject(failure))).rejects.toBe(failure);
    await expect(spend(old, (db) => db.query("SELECT 1 / 0").catch(() => undefined))).rejects.toThrow(
      /ignored/,
    );
    const lock = { ...old, signal: lost.signal };
    await expect(spend(lock, () => lost.abort(failure))).rejects.toBe(failure);
    expect(await balance()).toBe(100);
  });

  it("works on a single connection, for one transaction at a time, and leaves its settings alone", async () => {
    const client = new Client(postgres.settings);
    await client.connect();
    try {
      const nested = fenceGate.transaction(client, old, () => fenceGate.transaction(client, old, () => 1));
      await expect(nested).rejects.toThrow(/pass a Pool/);
      const show = "SHOW idle_in_transaction_session_timeout";
      const inside = await fenceGate.transaction(client, old, (db) => db.query(show));
      const settings = [inside, await client.query(show)].map(({ rows }) => Object.values(rows[0]));
      expect(settings).toEqual([["10s"], ["0"]]);
    } finally {
      await client.end();
    }
  });

  it("runs the manual's recipe, which leaves the pool usable after Fenced", async () => {
    await using cluster = await startCluster();
    await using quorate = await connect(cluster.endpoints);
    const body = `return (async () => { ${recipe.replace(/^import .*$/m, "")} })()`;
    const run = (): Promise<void> =>
      new Function("quorate", "fenceGate", "pool", body)(quorate, fenceGate, pool);
    await Promise.all([run(), run()]);
    const successor = { key: "/locks/accounts/1", token: 1_000_000 };
    await withdraw(successor, 1);
    await expect(run()).rejects.toMatchObject(fenced);
    await pool.query("UPDATE accounts SET balance = balance - 1");
    await withdraw(successor, 1);
    expect(await balance()).toBe(37);
  });

  it("creates and prunes the table as the manual says", async () => {
    expect(create).toBe(fenceGate.table);
    await withdraw({ key: "/locks/closed", token: 3 }, 1);
    await withdraw(next, 1);
    expect((await pool.query(prune, [next.token])).rowCount).toBe(1);
    await expect(withdraw(old, 1)).rejects.toMatchObject(fenced);
  });
});
