import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { fenceGate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";
import { createNestProject } from "./nest-project.ts";
import { Postgres } from "./postgres.ts";
import { postgresPrograms } from "./postgres-programs.ts";

const programs = postgresPrograms();

/** A running copy of the service. */
interface Copy {
  readonly process: TestProcess;
  readonly url: string;
}

describe.runIf(programs !== undefined)("the manual's NestJS service on PostgreSQL", () => {
  let folder: string;
  let postgres: Postgres;
  let cluster: LocalCluster;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "quorate-nest-"));
    await createNestProject(folder);
    postgres = await Postgres.start(programs ?? "");
    await postgres.admin.query(
      `${fenceGate.table}; CREATE TABLE accounts (id INT PRIMARY KEY, balance BIGINT)`,
    );
    cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
  });

  afterAll(async () => {
    await cluster?.[Symbol.asyncDispose]();
    await postgres?.[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true, force: true });
  });

  async function startCopy(env: Readonly<Record<string, string>>): Promise<Copy> {
    const copy = new TestProcess([process.execPath, "dist/main.js"], {
      cwd: folder,
      env: { ...process.env, ...postgres.env, ...env, QUORATE_ENDPOINTS: cluster.endpoints.join() },
      stderr: "inherit",
    });
    onTestFinished(() => copy.kill());
    return { process: copy, url: (await copy.prints(/^.+(?=\n)/))[0] };
  }

  /**
   * Hits each copy in turn with a signal between its read and its write, while the other copy makes deposits.
   * Every deposit is a different bit. Returns the acknowledged deposits, and those that the balance lacks.
   */
  async function depositUnder(signals: readonly ("SIGSTOP" | "SIGKILL")[], id: number, env = {}) {
    await postgres.admin.query("INSERT INTO accounts VALUES ($1, 0)", [id]);
    let [victim, other] = await Promise.all([startCopy(env), startCopy(env)]);
    const acknowledged: bigint[] = [];
    let bits = 0n;
    const deposit = async ({ url }: Copy): Promise<void> => {
      const amount = 1n << bits++;
      const response = await fetch(`${url}/${id}/${amount}`, { method: "POST" }).catch(() => undefined);
      if (response?.ok) acknowledged.push(amount);
    };
    for (const signal of signals) {
      // Hold the victim's read back, so that its result arrives after the signal.
      const blocker = await postgres.admin.connect();
      await blocker.query("BEGIN; LOCK TABLE accounts");
      const interrupted = deposit(victim);
      await eventually(async () => (await postgres.connections("wait_event_type = 'Lock'")) > 0, "the read");
      victim.process.signal(signal);
      await blocker.query("COMMIT");
      blocker.release();
      await Promise.all([other, other, other].map(deposit));
      if (signal === "SIGSTOP") victim.process.signal("SIGCONT");
      else victim = await startCopy(env);
      await interrupted;
      await Promise.all([victim, other, victim, other].map(deposit));
      [victim, other] = [other, victim];
    }
    const { rows } = await postgres.admin.query("SELECT balance FROM accounts WHERE id = $1", [id]);
    return { acknowledged, lost: acknowledged.filter((amount) => (BigInt(rows[0].balance) & amount) === 0n) };
  }

  it("passes its tests under Jest 29, without flags", async () => {
    const { stderr } = await promisify(execFile)(process.execPath, ["node_modules/jest/bin/jest.js", "-i"], {
      cwd: folder,
      env: { ...process.env, ...postgres.env },
    });
    expect(stderr).toMatch(/^Tests: +2 passed, 2 total$/m);
  });

  it("loses no deposit while two copies are paused and killed", async () => {
    const { acknowledged, lost } = await depositUnder(["SIGSTOP", "SIGKILL", "SIGKILL", "SIGSTOP"], 1);
    expect(lost).toEqual([]);
    expect(acknowledged.length).toBeGreaterThanOrEqual(4 * 5);
  });

  it("loses deposits without the gate", async () => {
    expect((await depositUnder(["SIGSTOP"], 2, { UNGATED: "1" })).lost).not.toEqual([]);
  });
});
