import { expect, it } from "vitest";
import { startQuietCluster } from "../bad-input/unchanged.ts";
import { eventually, eventuallyPasses, withGrowingTimeout } from "../eventually.ts";
import { cli } from "./cli-run.ts";

interface StatusJson {
  readonly nodes: readonly {
    readonly name: string | null;
    readonly endpoint: string;
    readonly role: string;
  }[];
}

it("without a quorum, commands that do not need one succeed, and the others report the lost quorum", async () => {
  await using cluster = await startQuietCluster({ flags: ["--election-timeout-ms", "1000"] });
  const { endpoints } = cluster;
  await cli(["put", "/app/db", "v1"], { endpoints });
  await eventuallyPasses(async () =>
    expect(await cli(["put", "/maintenance", "on", "--ttl", "1h"], { endpoints })).toMatchObject({ code: 0 }),
  );
  await cluster.waitForAgreement();

  const line = {
    term: expect.any(Number),
    revision: expect.any(Number),
    appliedIndex: expect.any(Number),
    role: expect.stringMatching(/^(?:leader|follower)$/),
    history: expect.stringMatching(/^[0-9a-f]{16}$/),
    version: expect.any(String),
    diskLow: expect.any(Boolean),
    memoryLow: expect.any(Boolean),
    problem: null,
  };
  await eventuallyPasses(async () => {
    const whole: StatusJson = JSON.parse((await cli(["status", "--output", "json"], { endpoints })).stdout);
    expect(whole).toEqual({
      nodes: endpoints.map((endpoint, i) => ({ name: `n${i + 1}`, endpoint, ...line })),
      strangers: [],
    });
    expect(whole.nodes.filter(({ role }) => role === "leader")).toHaveLength(1);
    const table = await cli(["status"], { endpoints: endpoints.slice(0, 1) });
    // Given one endpoint, the command discovers the other nodes.
    for (const endpoint of endpoints) expect(table.stdout).toContain(endpoint);
  });

  await cluster.kill(1);
  const fewer: StatusJson = JSON.parse((await cli(["status", "--output", "json"], { endpoints })).stdout);
  expect(fewer.nodes[1]).toEqual({
    name: "n2",
    endpoint: endpoints[1],
    role: "unreachable",
    term: null,
    revision: null,
    appliedIndex: null,
    history: null,
    version: null,
    diskLow: null,
    memoryLow: null,
    problem: expect.stringMatching(/^connection refused/),
  });
  await cluster.kill(2);
  // A leader holds reads until it steps down, which can take longer than the timeouts below.
  await eventually(async () => (await cluster.answer(0)).role !== "leader", "the survivor does not lead");

  const stale = await cli(["get", "/app/db", "--consistency", "serializable"], { endpoints });
  expect(stale).toEqual({ code: 0, stdout: "v1", stderr: "" });
  const directory = await cli(["get", "/app", "--consistency", "serializable"], { endpoints });
  expect(directory).toMatchObject({ code: 1, stderr: expect.stringContaining("quorate ls /app") });
  const saved = await cli(["export", "/maintenance", "--consistency", "serializable"], { endpoints });
  expect(saved).toMatchObject({ code: 0, stderr: "" });
  expect(JSON.parse(saved.stdout).remainingMs).toBeGreaterThan(3_000_000);
  await withGrowingTimeout(async (ms) => {
    const fresh = await cli(["get", "/app/db", "--timeout", `${ms}ms`], { endpoints });
    expect(fresh).toMatchObject({ code: 3, stdout: "" });
    expect(fresh.stderr).toMatch(/^quorate: .*quorum.*\n$/);
    const write = await cli(["put", "/app/db", "v2", "--timeout", `${ms}ms`], { endpoints });
    expect(write).toMatchObject({ code: 3, stdout: "" });
    const status = await cli(["status"], { endpoints });
    expect(status.code).toBe(3);
    expect(status.stderr).toMatch(/there is no leader and no quorum: 1 of 3 nodes/);
  });

  cluster.launch(1);
  await cluster.waitForLeader();
  // The rejected write had no effect.
  expect((await cli(["get", "/app/db"], { endpoints })).stdout).toBe("v1");
});

it("exits 3 with a clear message when there is no cluster at all", async () => {
  const commands = [
    ["get", "/x"],
    ["put", "/x", "1"],
    ["get", "/x", "--consistency", "serializable"],
    ["lock", "/x", "--", "true"],
    ["status"],
  ];
  // Nothing listens on the ports below 7.
  const endpoints = ["127.0.0.1:1"];
  const fails = async (args: readonly string[], ms: number): Promise<void> => {
    const { code, stdout, stderr } = await cli(args, { endpoints, env: { QUORATE_TIMEOUT: `${ms}ms` } });
    expect({ args, code }).toEqual({ args, code: 3 });
    // `status` first reports a reason for each node, and prints the information it has.
    const reason =
      args[0] === "status" ? "quorate: 127\\.0\\.0\\.1:1 cannot be reached: connection refused.*\n" : "";
    expect(stderr).toMatch(new RegExp(`^${reason}quorate: .*check --endpoints.*\n$`));
    if (args[0] !== "status") expect(stdout).toBe("");
  };
  await Promise.all(commands.map((args) => withGrowingTimeout((ms) => fails(args, ms))));
});
