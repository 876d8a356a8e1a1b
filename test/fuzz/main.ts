// Usage: npm run fuzz -- [options]. See --help.
import yargs from "yargs";
import { hideBin } from "yargs/helpers";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { EXIT_CODES, fail, wholeNumbers } from "../simulator/commands/arguments.ts";
import { findingText, fuzz } from "./fuzz.ts";
import { surfaces } from "./surfaces.ts";

/** Number of inputs between progress reports. */
const STEP = 20_000;

const names = Object.keys(surfaces);
const given = await yargs(hideBin(process.argv))
  .scriptName("npm run fuzz --")
  .usage(
    "$0\n\nSays anything to a cluster of its own, at every port, and looks for answers that nobody thought of.",
  )
  .option("inputs", { type: "number", default: 100_000, describe: "things to say at each surface" })
  .option("seed", { type: "number", default: 1, describe: "what they are drawn from" })
  .option("surface", { type: "string", array: true, choices: names, default: names, describe: "where" })
  .example("$0 --inputs 1000000 --surface bytes", "a million damaged messages")
  .epilogue("Exit code: 0 nothing found, 1 a finding, 3 unusable arguments.")
  .strict()
  .check(wholeNumbers({ inputs: 1, seed: 0 }))
  .fail(fail)
  .version(false)
  .parse();

process.exitCode = await run().catch((error: Error) => fail(undefined, error));

async function run(): Promise<number> {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  await cluster.waitForMembers();
  for (const [name, surface] of Object.entries(surfaces)) {
    if (!given.surface.includes(name)) continue;
    const total = new Map<string, number>();
    const startedAt = performance.now();
    for (let done = 0; done < given.inputs; done += STEP) {
      const inputs = Math.min(STEP, given.inputs - done);
      const { answers, findings } = await fuzz(cluster, surface, {
        seed: given.seed + done,
        inputs,
        node: 0,
      });
      for (const [code, count] of answers) total.set(code, (total.get(code) ?? 0) + count);
      if (findings.length > 0) {
        console.log(findings.map(findingText).join("\n"));
        return EXIT_CODES.violated;
      }
      const memoryMb = Math.round((await residentBytes(cluster)) / 2 ** 20);
      const seconds = Math.round((performance.now() - startedAt) / 1_000);
      console.log(`${name}: ${done + inputs} inputs, ${seconds} s, the node has ${memoryMb} MiB`);
    }
    console.log(`  ${[...total].map(([code, count]) => `${count} ${code}`).join(", ")}`);
    await cluster.waitForAgreement();
  }
  return EXIT_CODES.ok;
}

/** Returns the resident memory of the node under test. */
async function residentBytes(cluster: LocalCluster): Promise<number> {
  const response = await fetch(`http://127.0.0.1:${cluster.node(0).httpPort}/metrics`);
  return Number(/^process_resident_memory_bytes (\S+)/m.exec(await response.text())?.[1]);
}
