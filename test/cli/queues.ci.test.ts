import { afterAll, beforeAll, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { CliProcess, cli } from "./cli-run.ts";

let cluster: LocalCluster;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

async function output(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await cli(args, { endpoints: cluster.endpoints });
  expect({ code, stderr }, args.join(" ")).toEqual({ code: 0, stderr: "" });
  return stdout;
}

it("runs a command for each queue message, and retries failures, until interrupted", async () => {
  expect(await output("queue", "send", "/queues/mail", "to Ann")).toMatch(
    /^\/queues\/mail\/messages\/ready-9\//,
  );
  await output("queue", "send", "/queues/mail", "to Ben", "--priority", "9");
  expect(await output("queue", "count", "/queues/mail")).toBe("ready   2\ndelayed 0\ntaken   0\ndead    0\n");
  const script =
    'read -r text; echo "$text, attempt $QUORATE_ATTEMPT"; [ "$QUORATE_ATTEMPT" = 2 ] || [ "$text" = "to Ben" ]';
  const args = ["queue", "consume", "/queues/mail", "--", "sh", "-c", script];
  await using consuming = new CliProcess(args, { endpoints: cluster.endpoints });
  await consuming.prints(/to Ann, attempt 2/);
  consuming.signal("SIGINT");
  const { code, stdout } = await consuming.end();
  expect([code, stdout]).toEqual([0, "to Ben, attempt 1\nto Ann, attempt 1\nto Ann, attempt 2\n"]);
  expect(await output("queue", "redrive", "/queues/mail")).toBe("requeued 0 messages\n");
});

it("queue consume exits after --count messages", async () => {
  for (const text of ["1", "2", "3"]) await output("queue", "send", "/queues/few", text);
  expect(await output("queue", "consume", "/queues/few", "--count", "2", "--", "cat")).toBe("12");
  expect(await output("queue", "count", "/queues/few")).toMatch(/^ready {3}1\ndelayed 0\ntaken {3}0\n/);
});

it("interrupting queue consume returns the running job's message at once", async () => {
  await output("queue", "send", "/queues/long", "job");
  const args = [
    "queue",
    "consume",
    "/queues/long",
    "--",
    "sh",
    "-c",
    "echo $QUORATE_ATTEMPT; exec sleep 600",
  ];
  for (const attempt of ["1", "2", "3"]) {
    await using consuming = new CliProcess(args, { endpoints: cluster.endpoints });
    await consuming.prints(/\d\n/);
    consuming.signal("SIGTERM");
    expect((await consuming.end()).stdout).toBe(`${attempt}\n`);
  }
});
