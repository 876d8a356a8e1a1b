import { setTimeout as sleep } from "node:timers/promises";
import { Pool } from "pg";
import { expect, it } from "vitest";
import { connect, fenceGate, type Lock, type Quorate, QuorateError } from "#sdk";
import { startCluster } from "#testing";
import { longClientTimeouts } from "../cluster/long-timeouts.ts";
import { eventually } from "../eventually.ts";
import { Random } from "../simulator/world/random.ts";
import { volume } from "../volume.ts";
import { Postgres } from "./postgres.ts";
import { postgresPrograms } from "./postgres-programs.ts";

const [SEED, TRANSFERS, ACCOUNTS, CALLERS] = [1, volume(400, 2_000), 200, 16];

interface Transfer {
  readonly db: Pool;
  readonly lock: Lock;
  debit(): Promise<unknown>;
  credit(): Promise<unknown>;
  /** Removes one of the two locks, as an operator would. */
  lose(): Promise<unknown>;
}

const fail = (): Promise<never> => Promise.reject(new Error("insufficient funds"));
const hang = (): Promise<never> => new Promise(() => undefined);
const works: Readonly<Record<string, (transfer: Transfer) => Promise<unknown>>> = {
  plain: ({ debit, credit }) => debit().then(credit),
  parallel: ({ debit, credit }) => Promise.all([debit(), credit()]),
  loses: ({ debit, credit, lose }) => debit().then(lose).then(credit),
  throws: ({ debit }) => debit().then(fail),
  throwsInParallel: ({ debit, credit }) => Promise.all([debit().then(fail), sleep(5).then(credit)]),
  hangs: ({ debit, lose }) => debit().then(lose).then(hang),
  nests: ({ db, lock, credit }) => fenceGate.transaction(db, lock, credit).then(fail),
  commits: ({ db, debit }) => debit().then(() => db.query("SELECT 1; COMMIT").catch(() => undefined)),
  closes: ({ db, debit, credit }) =>
    debit()
      .then(() => db.end())
      .then(credit),
};

/** Runs one transfer under the locks of two accounts. */
async function transfer(quorate: Quorate, pool: Pool, id: number) {
  const random = new Random(SEED).fork(id);
  const [kind, work] = random.pick(Object.entries(works));
  const from = random.integer(1, ACCOUNTS - 1);
  const to = random.integer(from + 1, ACCOUNTS);
  const seen = { id, kind, hasStarted: false, gate: "not called", outcome: "" };
  const gated = async (locks: readonly Lock[]): Promise<void> => {
    const lock = random.pick(locks);
    const lose = () => quorate.delete(lock.path);
    if (random.chance(0.05)) await lose();
    seen.gate = "rejected";
    await fenceGate
      .transaction(pool, locks, async (db) => {
        seen.hasStarted = true;
        const add = (account: number, amount: number) => () =>
          db.query("UPDATE accounts SET balance = balance + $2 WHERE id = $1", [account, amount]);
        await db.query("INSERT INTO ledger VALUES ($1)", [id]);
        await work({ db, lock, lose, debit: add(from, -id), credit: add(to, id) });
      })
      .catch((error: unknown) => {
        if (error instanceof QuorateError && error.code === "OUTCOME_UNKNOWN") seen.gate = "in doubt";
        throw error;
      });
    seen.gate = "committed";
  };
  const options = random.chance(0.05) ? { timeoutMs: 1 } : {};
  await quorate
    .withLock(
      `/locks/${from}`,
      (_, first) => quorate.withLock(`/locks/${to}`, (_, second) => gated([first, second])),
      options,
    )
    .catch((error: unknown) => {
      if (error instanceof QuorateError) seen.outcome = error.outcome;
    });
  return seen;
}

const programs = postgresPrograms();

it.runIf(programs !== undefined)(
  "transfers on PostgreSQL are all or nothing, whatever their work does",
  async () => {
    await using postgres = await Postgres.start(programs ?? "");
    await using cluster = await startCluster();
    await using quorate = await connect(cluster.endpoints, longClientTimeouts);
    const pool = new Pool(postgres.settings);
    await using _ending = { [Symbol.asyncDispose]: () => pool.end() };
    await pool.query(`${fenceGate.table}; CREATE TABLE ledger (id INT);
    CREATE TABLE accounts AS SELECT id, 0 AS balance FROM generate_series(1, ${ACCOUNTS}) id`);
    const totals = new Set<string>();
    const calls: Awaited<ReturnType<typeof transfer>>[] = [];
    await Promise.all(
      Array.from({ length: CALLERS }, async (_, caller) => {
        for (let id = caller + 1; id <= TRANSFERS; id += CALLERS) {
          calls.push(await transfer(quorate, pool, id));
          totals.add((await postgres.admin.query("SELECT sum(balance) FROM accounts")).rows[0].sum);
        }
      }),
    );
    expect([...totals]).toEqual(["0"]);
    const applied = new Set((await pool.query("SELECT id FROM ledger")).rows.map(({ id }) => id));
    expect(
      calls.filter(({ id, gate }) => gate !== "in doubt" && applied.has(id) !== (gate === "committed")),
    ).toEqual([]);
    const denied = calls.filter(({ outcome }) => outcome === "did-not-happen");
    expect(denied.length).toBeGreaterThan(0);
    expect(denied.filter(({ id, hasStarted }) => hasStarted || applied.has(id))).toEqual([]);
    const kinds = calls.flatMap(({ id, kind }) => (applied.has(id) && kind !== "loses" ? kind : []));
    expect(new Set(kinds)).toEqual(new Set(["plain", "parallel"]));
    await eventually(() => pool.idleCount === pool.totalCount && pool.waitingCount === 0, "a free pool");
    expect(await postgres.connections("state LIKE 'idle in%'")).toBe(0);
  },
);
