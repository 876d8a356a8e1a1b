import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { type CliEnd, cli, commandLine } from "./cli-run.ts";

let cluster: LocalCluster;
let client: Quorate;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  client = await cluster.connect();
});

afterAll(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

const quorate = (...args: readonly string[]): Promise<CliEnd> => cli(args, { endpoints: cluster.endpoints });

describe("who", () => {
  it("counts the time from the acquisition, and not from the start of the wait", async () => {
    // A node that has just started knows no times until its first sample.
    await eventually(async () => {
      await using probe = await client.lock("/sampled");
      return (await quorate("who", probe.key)).stdout.includes("held for");
    }, "the first sample");
    const first = await client.lock("/aged");
    const waiting = client.lock("/aged");
    // A node samples the times of revisions four times a second.
    await sleep(1_000);
    expect((await quorate("who", "/aged")).stdout).toMatch(
      /^holds .* held for \d.*\nwaits .* queued \d.* ago$/m,
    );
    const releasedMs = Date.now();
    await first.release();
    await waiting;
    const [holder] = JSON.parse((await quorate("who", "/aged", "-o", "json")).stdout).contenders;
    expect(Date.parse(holder.queuedAt)).toBeLessThan(releasedMs);
    expect(Date.parse(holder.acquiredAt)).toBeGreaterThanOrEqual(releasedMs);
  });

  it("puts the client on a line of its own if the terminal is narrow", async () => {
    await using _lock = await client.lock("/narrow");
    const { runCli, memoryTerminal } = await commandLine();
    const terminal = {
      ...memoryTerminal({ QUORATE_CONTEXTS: join(tmpdir(), "no-such-folder/contexts.json") }),
      columns: 40,
    };
    await runCli(["who", "/narrow", "--endpoints", cluster.endpoints.join(), "--timeout", "60s"], terminal);
    expect(terminal.stdout()).toMatch(/TOKEN +TIME\nholds .*\n {2}.*\(PID \d+\)\n$/);
  });

  it("lists the names of many locks that lie among other keys", async () => {
    const keys = Array.from({ length: 60 }, (_, at) => `/many/${100 + at}`);
    await Promise.all(keys.map((key) => client.lock(key, { value: `of ${key}` })));
    await Promise.all(["/many", "/many/120", "/many/130/data"].map((path) => client.put(path, "data")));
    const { contenders } = JSON.parse((await quorate("who", "-r", "/many", "-o", "json")).stdout);
    expect(contenders).toMatchObject(keys.map((key) => ({ key, name: `of ${key}` })));
  });
});

describe("unlock", () => {
  it("removes only the holder, and del points to it", async () => {
    const holder = await client.lock("/stuck", { value: "billing" });
    const [second, third] = [client.lock("/stuck"), client.lock("/stuck")];
    expect(await quorate("del", "/stuck")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("quorate unlock"),
    });
    expect((await quorate("unlock", "/stuck", "--request", "--note", "overdue")).code).toBe(0);
    await eventually(() => String(holder.releaseRequested.reason).includes("overdue"), "the request");
    expect(holder.signal.aborted).toBe(false);
    const stdout = `removed the holder with token ${holder.token}: billing\n`;
    expect(await quorate("unlock", "/stuck")).toMatchObject({ code: 0, stdout });
    const next = await second;
    expect((await quorate("unlock", "/stuck", "--fence-token", String(holder.token))).code).toBe(1);
    await next.release();
    await (await third).release();
    expect(await quorate("unlock", "/stuck")).toMatchObject({
      code: 1,
      stderr: "quorate: /stuck: there is no holder\n",
    });
  });

  it("removes one of several holders only by its token", async () => {
    const [first, second] = [await client.semaphore("/pool", 2), await client.semaphore("/pool", 2)];
    expect((await quorate("unlock", "/pool")).code).toBe(2);
    expect((await quorate("unlock", "/pool", "--fence-token", String(second.token))).code).toBe(0);
    expect((await client.list("/pool/held")).nodes.map(({ path }) => path)).toEqual([first.path]);
  });
});

describe("lock --detach", () => {
  it("holds the lock after the command exits, and other processes renew and release it", async () => {
    const lock = JSON.parse(
      (await quorate("lock", "/deploy", "--detach", "--ttl", "10m", "-o", "json")).stdout,
    );
    const token = String(lock.token);
    expect((await quorate("lock", "/deploy", "--detach", "--ttl", "10m", "--wait", "0")).code).toBe(1);
    expect(await client.renewLock(lock)).toBe(600_000);
    expect((await quorate("lock", "/deploy", "--renew", token)).code).toBe(0);
    expect(
      (await quorate("put", "/deployed", "1", "--fence-key", "/deploy", "--fence-token", token)).code,
    ).toBe(0);
    expect((await quorate("unlock", "/deploy", "--fence-token", token)).code).toBe(0);
    expect((await quorate("lock", "/deploy", "--renew", token)).code).toBe(5);
    expect(await client.releaseLock(lock)).toBe(false);
    expect(await client.leaseStatus(lock.lease)).toBeUndefined();
  });

  it("who shows a detached lock's remaining time, and an empty document once it is released", async () => {
    const lock = await client.lockDetached("/shown", 600_000);
    const json = async () => JSON.parse((await quorate("who", "/shown", "-o", "json")).stdout);
    expect((await quorate("who", "/shown")).stdout).toMatch(/detached, expires in \d+/);
    expect((await json()).contenders[0].detached.remainingMs).toBeGreaterThan(300_000);
    expect(await client.requestRelease("/shown")).toBe(false);
    await client.releaseLock(lock);
    expect(await json()).toEqual({ key: "/shown", contenders: [] });
  });

  it("unlock sends no request to a detached lock, and keeps other keys of its lease", async () => {
    const { lease } = await client.lockDetached("/unheard", 600_000);
    expect(await quorate("unlock", "/unheard", "--request")).toMatchObject({
      code: 1,
      stdout: "",
      stderr: expect.stringContaining("the lock is detached"),
    });
    await client.put("/unheard-state", "1", { lease });
    expect((await quorate("unlock", "/unheard")).code).toBe(0);
    expect(await client.leaseStatus(lease)).toMatchObject({ keyCount: 1 });
  });

  it("unlock does not take a leader that has proclaimed a value for a detached lock", async () => {
    const leadership = await client.campaign("/proclaimed", "a");
    await leadership.proclaim("b");
    expect((await quorate("unlock", "/proclaimed", "--request")).code).toBe(0);
    await leadership.resign();
  });

  it("rejects --ttl with --renew, which cannot change the TTL", async () => {
    const { token } = await client.lockDetached("/fixed", 600_000);
    expect(await quorate("lock", "/fixed", "--renew", String(token), "--ttl", "1h")).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("omit --ttl"),
    });
  });

  it("requires --ttl, and takes no lock without it", async () => {
    expect(await quorate("lock", "/unlimited", "--detach")).toMatchObject({
      code: 2,
      stderr: expect.stringContaining("--detach needs --ttl"),
    });
    expect(await client.tryLock("/unlimited")).toBeDefined();
  });

  it("expires without a renewal", async () => {
    expect((await quorate("lock", "/brief", "--detach", "--ttl", "1s")).stdout).toMatch(/^\d+\n$/);
    await client.lock("/brief");
  });

  it("rejects a command, and the renewal of a lock that a session holds", async () => {
    expect((await quorate("lock", "/own", "--detach", "--", "true")).code).toBe(2);
    const { token } = await client.lock("/own");
    expect((await quorate("lock", "/own", "--renew", String(token))).code).toBe(2);
  });
});
