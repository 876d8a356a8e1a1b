import { afterAll, beforeAll, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { CLI, CliProcess, cli } from "./cli-run.ts";

let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const quorate = (args: string[], env = {}) => cli(args, { endpoints: cluster.endpoints, env });
const self = [process.execPath, CLI];

/** A job that makes a write, and then prints its fence. */
const job = [
  "--",
  "sh",
  "-c",
  '"$@" put /written "$QUORATE_FENCE" >/dev/null && echo "$QUORATE_FENCE"',
  "sh",
  ...self,
];

it.each([
  ["/lock", ["lock", "/lock"]],
  ["/permits", ["semaphore", "/permits", "--permits", "2"]],
  ["/leader", ["elect", "/leader", "a"]],
  ["/once", ["once", "/once"]],
  ["/queue/", ["queue", "consume", "/queue", "--count", "1"]],
  ["/inner", ["lock", "/outer", "--", ...self, "lock", "/inner"]],
])("a job's write is applied while %s is held, and rejected afterwards", async (key, args) => {
  await quorate(["queue", "send", "/queue", "task"]);
  const held = await quorate([...args, ...job]);
  expect(held).toEqual({ code: 0, stdout: expect.stringContaining(key), stderr: "" });

  const env = { QUORATE_FENCE: held.stdout.trim() };
  for (const write of [
    ["put", "/written", "late"],
    ["del", "/written"],
    ["queue", "send", "/other", "late"],
  ]) {
    expect(await quorate(write, env)).toMatchObject({
      code: 5,
      stderr: expect.stringContaining("--unfenced"),
    });
  }
  expect((await quorate(["get", "/written"], env)).stdout).toContain(env.QUORATE_FENCE);
});

it("a job of semaphore writes while another client has held a permit for longer", async () => {
  await using client = await cluster.connect();
  await client.semaphore("/shared", 2);
  const held = await quorate(["semaphore", "/shared", "--permits", "2", ...job]);
  expect(held).toMatchObject({ code: 0, stderr: "" });
  const late = await quorate(["put", "/written", "late"], { QUORATE_FENCE: held.stdout.trim() });
  expect(late.code).toBe(5);
});

it("the token of a waiter fences nothing, even if the key looks like a semaphore's", async () => {
  await using holder = await cluster.connect();
  await using waiter = await cluster.connect();
  await holder.lock("/orders/held");
  const { revision } = await waiter.put("/orders/held", "", { sequential: true, lease: "session" });
  const fence = ["--fence-key", "/orders/held", "--fence-token", `${revision}`];
  expect((await quorate(["put", "/early", "x", ...fence])).code).toBe(5);
});

it("a job of cron writes under its fence", async () => {
  await using cron = new CliProcess(["cron", "/cron", "* * * * * *", ...job], {
    endpoints: cluster.endpoints,
  });
  await cron.prints(/^\d+:\/cron\n/);
  cron.signal("SIGTERM");
  await cron.end();
});

it("--unfenced, an empty variable and an explicit fence override the fence of the job", async () => {
  await using client = await cluster.connect();
  const { token } = await client.lock("/explicit");
  const env = { QUORATE_FENCE: "1:/lost" };
  const put = ["put", "/overridden", "x"];
  const fence = ["--fence-key", "/explicit", "--fence-token", `${token}`];
  const ends = [
    await quorate(put, env),
    await quorate([...put, "--unfenced"], env),
    await quorate(put, { QUORATE_FENCE: "" }),
    await quorate([...put, ...fence], env),
    await quorate([...put, ...fence, "--unfenced"], env),
    await quorate(put, { QUORATE_FENCE: "nonsense" }),
  ];
  expect(ends.map(({ code }) => code)).toEqual([5, 0, 0, 0, 2, 2]);
});
