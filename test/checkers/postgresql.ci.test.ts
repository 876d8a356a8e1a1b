import { execFileSync, spawnSync } from "node:child_process";
import { chownSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { check, type Isolation, Recorder } from "#checker";
import { postgresPrograms } from "../gate/postgres-programs.ts";
import { Random } from "../simulator/world/random.ts";
import { TestProcess } from "../test-process.ts";
import { PsqlSession, SqlError } from "./psql-session.ts";

type Step = readonly [f: "r" | "append", key: number, value: unknown];

const CLIENTS = 5;
const TRANSACTIONS = 1_000;
/** Transactions after which the clients move on to a new key. */
const TRANSACTIONS_PER_KEY = 20;

/** The SQLSTATEs of a serialization failure and of a deadlock. Both abort the transaction. */
const isAborted = (error: unknown): boolean =>
  error instanceof SqlError && /^40(?:001|P01)$/.test(error.message);

async function perform(session: PsqlSession, [f, key, value]: Step): Promise<Step> {
  if (f === "r") {
    const [list = "[]"] = await session.query(`SELECT to_json(list) FROM lists WHERE key = ${key}`);
    return [f, key, JSON.parse(list)];
  }
  await session.query(
    `INSERT INTO lists VALUES (${key}, ARRAY[${value}]) ON CONFLICT (key) DO UPDATE SET list = lists.list || ${value}`,
  );
  return [f, key, value];
}

/** Records random transactions of concurrent clients, one certain conflict, and a read of every key. */
async function record(
  sessions: readonly PsqlSession[],
  level: string,
  conflictKey: number,
): Promise<Recorder> {
  const recorder = new Recorder({ isFailure: isAborted, timeoutMs: Number.POSITIVE_INFINITY });
  const transact = (session: PsqlSession, input: readonly Step[], afterFirst?: () => Promise<unknown>) =>
    recorder
      .record({ f: "txn", input }, async () => {
        await session.query(`BEGIN ISOLATION LEVEL ${level}`);
        const results: Step[] = [];
        for (const step of input) {
          if (results.push(await perform(session, step)) === 1) await afterFirst?.();
        }
        await session.query("COMMIT");
        return results;
      })
      .catch((error: unknown) => (isAborted(error) ? session.query("ROLLBACK") : Promise.reject(error)));
  const [first, second] = sessions;
  if (first === undefined || second === undefined) throw new Error("expected two sessions");
  await first.query("TRUNCATE lists");
  const random = new Random(1);
  let [begun, elements] = [0, 0];
  const nextStep = (): Step => {
    const key = Math.floor(begun / TRANSACTIONS_PER_KEY) + random.integer(0, 3);
    return random.chance(0.5) ? ["r", key, null] : ["append", key, ++elements];
  };
  await Promise.all(
    sessions.map(async (session) => {
      while (begun++ < TRANSACTIONS)
        await transact(session, Array.from({ length: random.integer(1, 4) }, nextStep));
    }),
  );
  // With one key this is a lost update, and with two it is write skew.
  const update = (read: number, written: number): Step[] => [
    ["r", read, null],
    ["append", written, ++elements],
  ];
  await transact(first, update(-1, conflictKey), () => transact(second, update(conflictKey, -1)));
  const keys = TRANSACTIONS / TRANSACTIONS_PER_KEY + 6;
  await transact(
    first,
    Array.from({ length: keys }, (_, at): Step => ["r", at - 2, null]),
  );
  return recorder;
}

const programs = postgresPrograms();

describe.runIf(programs !== undefined)("the isolation levels of PostgreSQL", () => {
  const program = (name: string): string => join(programs ?? "", name);
  // PostgreSQL refuses to run as root.
  const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
  let dir: string;
  let server: TestProcess;
  let sessions: PsqlSession[] = [];

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "quorate-isolation-"));
    if (nobody.uid !== undefined) chownSync(dir, nobody.uid, nobody.gid);
    const [data, options] = [join(dir, "data"), { ...nobody, cwd: dir }];
    execFileSync(program("initdb"), ["-D", data, "-U", "test", "-A", "trust", "--no-sync"], options);
    const flags = ["-D", data, "-k", dir, "-c", "listen_addresses=", "-c", "deadlock_timeout=10ms"];
    server = new TestProcess([program("postgres"), ...flags], {
      ...options,
      stdout: "ignore",
      stderr: "ignore",
    });
    const connection = ["-h", dir, "-U", "test", "-d", "postgres"];
    const create = [...connection, "-Xc", "CREATE TABLE lists (key int PRIMARY KEY, list int[])"];
    while (spawnSync(program("psql"), create).status !== 0) {
      if (!server.isRunning) throw new Error(`PostgreSQL exited with ${server.child.exitCode}`);
      await setTimeout(100);
    }
    sessions = Array.from({ length: CLIENTS }, () => new PsqlSession(program("psql"), connection));
  });

  afterAll(async () => {
    await Promise.all(sessions.map((session) => session.close()));
    await server.end("SIGINT");
    rmSync(dir, { recursive: true, force: true });
  });

  const checkAt = (history: Recorder, isolation: Isolation) =>
    check(history, { name: "list-append", isolation });

  it.each([
    ["READ COMMITTED", "read-committed", "snapshot", "lost-update", -1],
    ["REPEATABLE READ", "snapshot", "serializable", "G2", -2],
  ] as const)("%s passes as %s, and fails as %s with %s", async (level, own, next, anomaly, conflictKey) => {
    const history = await record(sessions, level, conflictKey);
    expect(checkAt(history, own).explanation).toMatch(/^ok/);
    expect(checkAt(history, next).anomalies?.map(({ name }) => name)).toContain(anomaly);
  });

  it("SERIALIZABLE passes as serializable", async () => {
    expect(checkAt(await record(sessions, "SERIALIZABLE", -2), "serializable").explanation).toMatch(/^ok/);
  });
});
