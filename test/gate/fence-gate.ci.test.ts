import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Client, Pool } from "pg";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { connect, fenceGate, type Ownership } from "#sdk";
import { startCluster } from "#testing";
import { root } from "../cli/cli-run.ts";
import { Database } from "../cluster/database.test-support.ts";
import { eventually } from "../eventually.ts";
import { codeBlocks } from "../readme/code-block.ts";
import { Postgres } from "./postgres.ts";
import { postgresPrograms } from "./postgres-programs.ts";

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

const manual = readFileSync(join(root, "docs/recipes/database-fencing.md"), "utf8");

/** Returns the manual's code block that contains `text`. */
function blockWith(text: string): string {
  const block = codeBlocks(manual).find(({ code }) => code.includes(text));
  if (block === undefined) throw new Error(`the manual has no code block with "${text}"`);
  return block.code.trim();
}

const recipe = blockWith("fenceGate.transaction(");
const inDrizzle = blockWith("drizzle(pool)");
const create = blockWith("CREATE TABLE");
const prune = blockWith("DELETE FROM");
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
    let successor: Promise<void> | undefined;
    const pause = (): Promise<void> => {
      successor = withdraw(next, 50);
      return successor;
    };
    await expect(withdraw(old, 30, pause, 2_000)).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
      message: expect.stringContaining("idle for 2 s"),
    });
    await Promise.all([successor, withdraw(next, 5), withdraw(next, 5)]);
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
    const client = await pool.connect();
    try {
      const nested = fenceGate.transaction(client, old, () => fenceGate.transaction(client, old, () => 1));
      await expect(nested).rejects.toThrow(/pass a Pool/);
      const show = "SHOW idle_in_transaction_session_timeout";
      const inside = await fenceGate.transaction(client, old, (db) => db.query(show));
      const settings = [inside, await client.query(show)].map(({ rows }) => Object.values(rows[0]));
      expect(settings).toEqual([["10s"], ["0"]]);
    } finally {
      client.release();
    }
  });

  it("rejects a wrapper of a pool with one connection, without running a statement", async () => {
    const single = new Pool({ ...postgres.settings, max: 1 });
    onTestFinished(() => single.end());
    const wrapper = { pool: single, query: vi.fn((text, values) => single.query(text, values)) };
    await expect(fenceGate.transaction(wrapper, old, vi.fn())).rejects.toMatchObject({
      code: "INVALID_ARGUMENT",
      message: expect.stringContaining("pass the Pool itself"),
    });
    expect(wrapper.query).not.toHaveBeenCalled();
  });

  it("rejects a Client, which other requests may share", async () => {
    const client = new Client(postgres.settings);
    await client.connect();
    onTestFinished(() => client.end());
    await expect(fenceGate.transaction(client, old, vi.fn())).rejects.toThrow("new Pool({ max: 1 })");
  });

  it("does not depend on the application's type parsers", async () => {
    const parsing = new Pool({ ...postgres.settings, types: { getTypeParser: () => String } });
    const client = await parsing.connect();
    onTestFinished(() => {
      client.release();
      return parsing.end();
    });
    const setting = async (db) => (await db.query("SHOW client_connection_check_interval")).rows;
    expect(await fenceGate.transaction(client, old, setting)).toEqual(
      await fenceGate.transaction(pool, old, setting),
    );
    await client.query("BEGIN");
    await expect(fenceGate.transaction(client, old, setting)).rejects.toThrow(/already has a transaction/);
    await client.query("ROLLBACK");
  });

  it("closes a connection whose ROLLBACK waits behind a statement that never ends", async () => {
    const work = (db): never => {
      db.query("SELECT pg_sleep(3600)").catch(() => undefined);
      throw new RangeError();
    };
    await expect(fenceGate.transaction(pool, old, work, { idleTimeoutMs: 3_000 })).rejects.toThrow(
      RangeError,
    );
    await withdraw(old, 30);
    expect(await balance()).toBe(70);
  });

  it("works for a role that may not execute set_config", async () => {
    await postgres.admin.query(`CREATE ROLE limited LOGIN; GRANT ALL ON quorate_fence TO limited;
      REVOKE EXECUTE ON FUNCTION set_config FROM PUBLIC`);
    const limited = new Pool({ ...postgres.settings, user: "limited" });
    onTestFinished(() => limited.end());
    expect(await fenceGate.transaction(limited, old, () => "ran")).toBe("ran");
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

  const spend = "UPDATE accounts SET balance = balance - 10";

  it("checks each of several locks, in an order that cannot deadlock", async () => {
    const other = { key: "/locks/other", token: 9 };
    const run = (locks: Ownership[]) => fenceGate.transaction(pool, locks, (db) => db.query(spend));
    await Promise.all([run([next, other]), run([other, next])]);
    await expect(run([other, old])).rejects.toMatchObject({ ...fenced, outcome: "did-not-happen" });
    await expect(run([])).rejects.toThrow(/at least one lock/);
    expect(await balance()).toBe(80);
  });

  it.each([true, false])(
    "leaves the caller's own transaction alone (pg has a status: %s)",
    async (hasStatus) => {
      const client = await pool.connect();
      if (!hasStatus) Reflect.set(client, "getTransactionStatus", undefined);
      await fenceGate.transaction(client, old, (db) => db.query(spend));
      await client.query(`BEGIN; ${spend}`);
      await expect(fenceGate.transaction(client, old, vi.fn())).rejects.toThrow(/in progress/);
      expect(await balance()).toBe(90);
      await client.query("COMMIT");
      client.release();
      expect(await balance()).toBe(80);
    },
  );

  it("commits statements that the work did not await, and rejects later ones", async () => {
    const kept = await fenceGate.transaction(pool, old, (db) => {
      void db.query(spend).then(() => db.query(spend));
      return db;
    });
    await expect(kept.query(spend)).rejects.toThrow(/has ended/);
    expect(await new Promise((resolve) => kept.query(spend, resolve))).toMatchObject({ code: "CLOSED" });
    expect(await balance()).toBe(80);
  });

  it("stops a running statement, a wait for the row and a wait for the pool when the lock is lost", async () => {
    const lost = new AbortController();
    const lock = { ...old, signal: lost.signal };
    const calls = [1, 2, 3].map(() =>
      fenceGate.transaction(pool, lock, (db) => db.query(`${spend}; SELECT pg_sleep(3600)`)).catch(String),
    );
    const waits = "wait_event IN ('PgSleep', 'transactionid')";
    await eventually(async () => (await postgres.connections(waits)) === 2, "the waits");
    lost.abort("lost");
    expect(await Promise.all(calls)).toEqual(["lost", "lost", "lost"]);
    await withdraw(next, 1);
    expect(await balance()).toBe(99);
  });

  it("lets the successor pass, and commits nothing, if work continues on the caller's connection", async () => {
    const client = await pool.connect();
    const lost = new AbortController();
    let late: Promise<unknown> | undefined;
    const lock = { ...old, signal: lost.signal };
    const call = fenceGate.transaction(client, lock, async () => {
      await client.query(spend);
      lost.abort("lost");
      late = withdraw(next, 1)
        .then(() => client.query(spend))
        .catch(String);
      await late;
    });
    const outcomes = [await call.catch(String), await late];
    await client.query(spend);
    client.release();
    expect([...outcomes, await balance()]).toEqual(["lost", expect.stringContaining("read-only"), 89]);
  });

  it("closes the caller's connection if the work hangs after the loss of the lock", async () => {
    const client = await pool.connect();
    const lost = new AbortController();
    const hang = () => new Promise(() => lost.abort());
    const lock = { ...old, signal: lost.signal };
    const call = fenceGate.transaction(client, lock, hang, { idleTimeoutMs: 500 });
    await expect(call).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
    await expect(client.query(spend)).rejects.toThrow(/not queryable/);
    client.release();
  });

  it("waits for a slow COMMIT, and reports an unknown outcome only if it gets no response", async () => {
    const lost = new AbortController();
    const lock = { ...old, signal: lost.signal };
    // PostgreSQL evaluates a held cursor when it commits.
    const commitWith = (value: string) =>
      fenceGate.transaction(pool, lock, (db) =>
        db.query(`${spend}; CLOSE ALL; DECLARE c CURSOR WITH HOLD FOR SELECT ${value}`),
      );
    await commitWith("pg_sleep(1.5)");
    await expect(commitWith("1 / floor(random())")).rejects.toMatchObject({ code: "22012" });
    const hung = commitWith("pg_sleep(3600)");
    await eventually(async () => (await postgres.connections("wait_event = 'PgSleep'")) === 1, "the commit");
    lost.abort();
    await expect(hung).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" });
    await postgres.admin.query(
      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE query = 'COMMIT'",
    );
    expect(await balance()).toBe(90);
  });

  describe("with the manual's lines for query builders", () => {
    // The lines run as text, so the libraries' large declarations are not needed.
    const load = createRequire(import.meta.url);
    const run = (start: string, scope: Readonly<Record<string, unknown>>): Promise<unknown> => {
      const line = manual.split("`").find((span) => span.startsWith(start));
      return new Function(...Object.keys(scope), `return (async () => ${line})()`)(...Object.values(scope));
    };

    it.each(["drizzle(db)", 'knex("'])("%s commits and rolls back with the gate", async (start) => {
      const { pgTable, integer } = load("drizzle-orm/pg-core");
      const scope = {
        drizzle: load("drizzle-orm/node-postgres").drizzle,
        accounts: pgTable("accounts", { balance: integer() }),
        knex: load("knex")({ client: "pg" }),
      };
      const nested = fenceGate.transaction(pool, old, async (db) => {
        await run(start, { ...scope, db });
        await scope.drizzle(db).transaction(vi.fn());
      });
      await expect(nested).rejects.toThrow(/must not run BEGIN/);
      expect(await balance()).toBe(100);
      await fenceGate.transaction(pool, old, (db) => run(start, { ...scope, db }));
      expect(await balance()).toBe(70);
    });

    it("Drizzle's own transaction rejects a stale owner, and survives the idle limit", async () => {
      const { sql } = load("drizzle-orm");
      const { drizzle } = load("drizzle-orm/node-postgres");
      const error = vi.fn();
      const write = (lock: Ownership, updateAccount = (tx) => tx.execute(spend)) => {
        const scope = { pool, sql, drizzle, fenceGate, lock, updateAccount, console: { error } };
        return new Function(...Object.keys(scope), `return (async () => {${inDrizzle}})()`)(
          ...Object.values(scope),
        );
      };
      await write(next);
      await expect(write(old)).rejects.toMatchObject(fenced);
      const idle = write(next, async (tx) => {
        await tx.execute(spend);
        await tx.execute("SET LOCAL idle_in_transaction_session_timeout = 1");
        await eventually(() => error.mock.calls.length > 0);
      });
      await expect(idle).rejects.toThrow();
      expect(error.mock.calls[0][0]).toMatchObject({ code: "25P03" });
      expect(await balance()).toBe(90);
    });

    it("Knex's own transaction rejects a stale owner", async () => {
      const knex = load("knex")({ client: "pg", connection: postgres.settings });
      onTestFinished(() => knex.destroy());
      const write = (lock: Ownership) =>
        knex.transaction(async (trx: { raw(sql: unknown): Promise<unknown> }) => {
          await trx.raw(/`(SET LOCAL .*?)`/.exec(manual)?.[1]);
          await run("fenceGate.check(lock, (", { fenceGate, lock, trx });
          await trx.raw(spend);
        });
      await write(next);
      await expect(write(old)).rejects.toMatchObject(fenced);
      expect(await balance()).toBe(90);
    });
  });

  it("creates and prunes the table as the manual says", async () => {
    expect(create).toBe(fenceGate.table);
    await withdraw({ key: "/locks/closed", token: 3 }, 1);
    await withdraw(next, 1);
    expect((await pool.query(prune, [next.token])).rowCount).toBe(1);
    await expect(withdraw(old, 1)).rejects.toMatchObject(fenced);
  });
});
