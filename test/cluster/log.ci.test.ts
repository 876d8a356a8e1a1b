import { afterAll, beforeAll, expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { eventually, withGrowingTimeout } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.start({ flags: ["--slow-request-ms", "1"] });
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

type Line = Readonly<Record<string, unknown>>;

/** Returns the log lines with the given message from all nodes. */
function lines(message: string): Line[] {
  const logs = [0, 1, 2].flatMap((index) => cluster.log(index).trim().split("\n"));
  return logs.map((line): Line => JSON.parse(line)).filter(({ msg }) => msg === message);
}

it("logs slow requests with their caller and what they waited for", async () => {
  await using client = await cluster.connect();
  // A write to three disks usually takes at least a millisecond.
  for (let i = 0; i < 20; i++) await client.put("/slow", "x");
  await eventually(() => lines("a request was slow").some(({ operation }) => operation === "put"), "a line");
  const found = lines("a request was slow").find(({ operation }) => operation === "put");
  expect(found).toMatchObject({
    level: "warn",
    node: expect.stringMatching(/^n\d$/),
    session: client.sessionId,
    path: "/slow",
    request: expect.any(Number),
    tookMs: expect.any(Number),
    stagesMs: { queue: expect.any(Number), commit: expect.any(Number), apply: expect.any(Number) },
  });
});

it("logs leader changes with their reasons, and expired leases", async () => {
  await using client = await cluster.connect();
  let granted = { id: 0, ttlMs: 0 };
  // On a busy machine, a short lease can expire before it has its key.
  await withGrowingTimeout(async (timeoutMs) => {
    const ttlMs = 2 * timeoutMs;
    granted = { id: (await client.grantLease(ttlMs)).id, ttlMs };
    await client.put("/leased", "x", { lease: granted.id });
  });
  const expired = () =>
    lines("leases expired because they were not renewed in time").flatMap(({ leases }) => leases);
  const lost = await eventually(() => expired().find(({ lease }) => lease === granted.id), "the lease's end");
  expect(lost).toEqual({ lease: granted.id, keys: 1, ttlMs: granted.ttlMs, silentMs: expect.any(Number) });

  const before = await cluster.killLeader();
  const next = await cluster.waitForLeader(before);
  const { name } = cluster.node(next);
  const changes = (): Line[] => lines("leadership changed").filter(({ leader }) => leader === name);
  // Other nodes may log the election first.
  await eventually(
    () =>
      changes().some(({ self, reason }) => self === true && reason === "the leader closed its connections"),
    "the change",
  );
  cluster.launch(before);
  await cluster.waitForAgreement();
  await client.transferLeadership(cluster.node(before).name);
  await eventually(
    () => lines("leadership changed").some(({ reason }) => reason === "leadership was handed over"),
    "the other change",
  );
});

it("the log level can be changed at run time, by a command or a signal", async () => {
  const levelOf = async (...args: string[]): Promise<string> => {
    const { code, stdout, stderr } = await cli(["log", "level", ...args], cluster);
    expect([code, stderr]).toEqual([0, ""]);
    return stdout.replace(/ +/g, " ");
  };
  expect(await levelOf()).toBe("NODE LEVEL\nn1 info\nn2 info\nn3 info\n");
  expect(await levelOf("debug", "--node", "n2")).toBe("NODE LEVEL\nn2 debug\n");
  expect(await levelOf()).toBe("NODE LEVEL\nn1 info\nn2 debug\nn3 info\n");
  cluster.signal(0, "SIGHUP");
  await eventually(() => cluster.log(0).includes("SIGHUP is ignored"), "n1 to go on after SIGHUP");
  cluster.signal(0, "SIGUSR2");
  await eventually(async () => /n1 debug/.test(await levelOf()), "the signal to be heard");
  expect(await levelOf("info")).toBe("NODE LEVEL\nn1 info\nn2 info\nn3 info\n");
  await using client = await cluster.connect();
  await client.addMember("n4", "127.0.0.1:1");
  expect(await cli(["log", "level"], cluster)).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/n4 did not respond.*\n.*it has never joined/),
  });
  await cluster.kill(2);
  const without = await cli(["log", "level"], cluster);
  expect(without).toMatchObject({ code: 3, stdout: expect.stringMatching(/^n3 +-$/m) });
});
