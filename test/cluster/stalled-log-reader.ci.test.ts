import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, it, onTestFinished } from "vitest";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";
import { SERVER } from "./server-run.ts";

/** Makes the node log its line about SIGHUP 10,000 times, about 2 MB, when its stdin has data. */
const FLOOD = `data:text/javascript,process.stdin.on("data", () => {
  for (let line = 0; line < 10000; line++) process.emit("SIGHUP");
}).on("end", () => process.exit(1));`;

it("a node serves while nobody reads its log, reports the dropped lines, and writes the last ones", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  await cluster.kill(0);
  const server = spawn(process.execPath, ["--import", FLOOD, SERVER, ...cluster.flags(0)]);
  onTestFinished(() => void server.kill("SIGKILL"));
  const exited = once(server, "exit");
  await using client = await cluster.connect({ session: false });
  await client.put("/started", "1");
  server.stdin.write("now");
  await eventually(async () => (await client.report()).logLinesDropped, "dropped lines");
  await client.put("/served", "1");
  server.kill("SIGTERM");
  const lines = (await server.stderr.toArray()).join("").trim().split("\n");
  const messages = lines.map((line) => JSON.parse(line).msg);
  expect(messages).toContain("stopping");
  expect(messages).toContainEqual(expect.stringContaining("log lines were dropped"));
  expect(await exited).toEqual([0, null]);
});
