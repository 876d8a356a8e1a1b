import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { root } from "../cli/cli-run.ts";
import { eventually, sleep } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";
import { LocalCluster } from "./local-cluster.ts";
import { pythonWithGrpc } from "./python-grpc.ts";

const run = promisify(execFile);
const python = pythonWithGrpc();
const examples = join(root, "docs/examples");

it("the Python client has fewer than 60 lines", () => {
  expect(readFileSync(join(examples, "locks.py"), "utf8").trimEnd().split("\n").length).toBeLessThan(60);
});

it.skipIf(python === undefined)(
  "the Python client shares locks with the SDK through a failover",
  async () => {
    await using cluster = await LocalCluster.start({ defaultTimeouts: true });
    const protos = readdirSync(join(root, "proto/quorate/v1")).map((name) => `quorate/v1/${name}`);
    await run("protoc", [`--python_out=${cluster.dir}`, ...protos], { cwd: join(root, "proto") });
    await using quorate = await cluster.connect({ sessionTtlMs: 30_000, requestTimeoutMs: 30_000 });
    const read = async (name) => Number((await quorate.get(`/counts/${name}`))?.text() ?? 0);

    // The client starts on the leader, and waits there when that is killed.
    const first = await quorate.lock("/locks/mutex");
    const leader = cluster.endpoints[await cluster.waitForLeader()];
    const endpoints = new Set([leader, ...cluster.endpoints]);
    const env = { PYTHONPATH: [cluster.dir, examples].join(delimiter), PYTHONDONTWRITEBYTECODE: "1" };
    await using client = new TestProcess(
      [python, join(import.meta.dirname, "python-locks.py"), ...endpoints],
      {
        env: { PATH: process.env.PATH, ...env },
      },
    );
    const succeeded = client.end().then(({ code, stderr }) => expect(code, stderr).toBe(0));
    const byPython = (name) => client.stdout.split("\n").filter((line) => line === name).length;
    const until = (isDone, what) => Promise.race([succeeded, eventually(isDone, what)]);
    await until(async () => (await quorate.list("/locks/mutex")).nodes.length === 2, "a waiter");
    const killed = await cluster.killLeader();
    await cluster.waitForLeader(killed);
    expect(client.stdout).toBe("");
    await first.release();
    cluster.launch(killed);

    const bySdk = { mutex: 0, rw: 0 };
    let isCounting = true;
    const increment = async (name, acquiring) => {
      await using fence = await acquiring;
      const count = (await read(name)) + 1;
      await sleep(10);
      await quorate.put(`/counts/${name}`, String(count), { fence });
      bySdk[name] += 1;
    };
    const readTwice = async () => {
      await using _lock = await quorate.readLock("/locks/rw");
      const count = await read("rw");
      await sleep(10);
      expect(await read("rw")).toBe(count);
    };
    const counting = Promise.all(
      [
        () => increment("mutex", quorate.lock("/locks/mutex")),
        () => increment("rw", quorate.writeLock("/locks/rw")),
        readTwice,
      ].map(async (step) => {
        while (isCounting) await step();
      }),
    );
    const moreRounds = (count = byPython("rw") + 10) =>
      Promise.race([counting, until(() => byPython("rw") >= count, "increments")]);
    try {
      await moreRounds();
      await cluster.waitForMembers();
      await cluster.killLeader();
      await moreRounds();
      await quorate.put("/stop", "1");
      await succeeded;
    } finally {
      isCounting = false;
    }
    await counting;

    for (const name of ["mutex", "rw"]) {
      expect(bySdk[name]).toBeGreaterThan(0);
      expect(await read(name)).toBe(bySdk[name] + byPython(name));
    }
    expect((await quorate.list("/locks")).nodes).toEqual([]);
  },
);
