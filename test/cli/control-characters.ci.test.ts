import { afterAll, beforeAll, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { cli } from "./cli-run.ts";

const hostile = "x\u001b]0;title\u0007\u001b[8m\u009b2J\r";
let cluster: LocalCluster;
let client: Quorate;

const quorate = (line: string, ...more: string[]) =>
  cli([...line.split(" "), ...more], { endpoints: cluster.endpoints });

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  client = await cluster.connect();
  await client.put("/value", hostile);
  await client.campaign("/leader", hostile);
  await client.register("/services/orders", `${hostile}:80`);
  await client.auth.setUser("ann", []);
  await client.auth.createToken("ann", { note: `${hostile}\nforged row` });
});

afterAll(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

it.each(["elect /leader", "who /leader", "service pick /services/orders", "token ls", "get /value --long"])(
  "%s escapes the control characters of other users' text",
  async (line) => {
    const { stdout } = await quorate(line, "--color", "always");
    expect(stdout).toContain("x\\u001b]0;title\\u0007\\u001b[8m\\u009b2J\\r");
    expect(stdout).not.toMatch(/^forged/m);
  },
);

it("error messages are escaped too", async () => {
  const { stderr } = await quorate("role rm", hostile);
  expect(stderr).toContain("x\\u001b]0;title");
});

it("values and documents reach a pipe byte for byte", async () => {
  expect((await quorate("get /value")).stdout).toBe(hostile);
  for (const line of ["get /value --output json", "export /value"]) {
    expect((await quorate(line)).stdout).toContain(JSON.stringify(hostile));
  }
});

it("the command's own colours are not escaped, also in the shell", async () => {
  expect((await quorate("status --color always")).stdout).toContain("\u001b[32m");
  const options = { endpoints: cluster.endpoints, input: "status\n" };
  expect((await cli(["shell", "--color", "always"], options)).stdout).toContain("\u001b[32m");
});
