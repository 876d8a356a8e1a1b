import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { CLI, root } from "../cli/cli-run.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { importCosts } from "./import-cost.ts";
import { nodeStartCosts } from "./node-start.ts";
import { median } from "./statistics.ts";
import { table } from "./table.ts";

const USAGE = `npm run bench -- start [options]
  --runs 20           starts of each command, in turns; the median is shown
  --baseline DIR      also start a node and import the SDK of this built checkout`;

/** Measures the run time of short commands, compared with an empty Node.js process, the SDK's import and a node's start. */
export async function benchStart(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      runs: { type: "string", default: "20" },
      baseline: { type: "string" },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(`${USAGE}\n`);
    return;
  }
  await using cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
  await using client = await cluster.connect({ session: false });
  await client.put("/bench/start", "x");
  const commands: readonly (readonly [name: string, argv: readonly string[]])[] = [
    ["node -e 0", ["-e", "0"]],
    ["quorate --version", [CLI, "--version"]],
    ["quorate get", [CLI, "get", "/bench/start"]],
    ["quorate get, from the sources", [join(root, "cli/src/main.ts"), "get", "/bench/start"]],
  ];
  const timesMs = new Map<string, number[]>(commands.map(([name]) => [name, []]));
  // Interleave the commands, so that background load affects them equally. The first round only warms caches.
  for (let run = 0; run <= Number(values.runs); run += 1) {
    for (const [name, argv] of commands) {
      const startedMs = performance.now();
      const { status } = spawnSync(process.execPath, argv, {
        env: { ...process.env, QUORATE_ENDPOINTS: cluster.endpoints.join(",") },
      });
      if (status !== 0) throw new Error(`${name} exited with ${status}`);
      if (run > 0) timesMs.get(name)?.push(performance.now() - startedMs);
    }
  }
  const medians = [...timesMs].map(([name, times]) => [name, median(times)] as const);
  const [, emptyMs = Number.NaN] = medians[0] ?? [];
  const rows = medians.map(([name, ms]) => [name, ms.toFixed(0), (ms / emptyMs).toFixed(1)]);
  process.stdout.write(`${table([["command", "ms", "× node"], ...rows])}\n`);
  process.stdout.write(`\n${table(importCosts(Number(values.runs), values.baseline))}\n`);
  process.stdout.write(`\n${table(await nodeStartCosts(Number(values.runs), values.baseline))}\n`);
}
