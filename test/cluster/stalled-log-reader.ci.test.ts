import { expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";
import { LocalCluster } from "./local-cluster.ts";
import { SERVER } from "./server-run.ts";

/** Makes the node log its line about SIGHUP 10,000 times, about 2 MB, when its stdin has data. */
const FLOOD = `data:text/javascript,process.stdin.on("data", () => {
  for (let line = 0; line < 10000; line++) process.emit("SIGHUP");
}).on("end", () => process.exit(1));`;

it("a node serves while nobody reads its log, reports the dropped lines, and writes the last ones", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await cluster.kill(0);
  const command = [process.execPath, "--import", FLOOD, SERVER, ...cluster.flags(0)];
  await using server = new TestProcess(command, { stdin: "pipe", stderr: "pipe" });
  await using client = await cluster.connect({ session: false });
  await client.put("/started", "1");
  server.child.stdin.write("now");
  await eventually(async () => (await client.report()).logLinesDropped, "dropped lines");
  await client.put("/served", "1");
  server.signal("SIGTERM");
  const lines = (await server.child.stderr.toArray()).join("").trim().split("\n");
  const messages = lines.map((line) => JSON.parse(line).msg);
  expect(messages).toContain("stopping");
  expect(messages).toContainEqual(expect.stringContaining("log lines were dropped"));
  expect(await server.ended).toEqual({ code: 0, signal: null });
});
