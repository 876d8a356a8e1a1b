import { parseArgs } from "node:util";
import { contenders } from "./contenders.js";
import { discovery } from "./discovery.js";
import { partitions } from "./partitions.js";
import { resolver } from "./resolver.js";

const USAGE = `npm run bench -- recipes [names..] [options]
  contenders          200 contenders for a lock, while leaders and programs are killed
  partitions          50 workers that share 1,000 partitions, and come and go
  discovery           1,000 instances, of which a fifth is killed, and 100 who follow them
  resolver            a client of gRPC by the name of a service, of which a server is killed
  --seconds 120       for how long contenders and workers are disturbed`;

const trials = new Map<string, (seconds: number) => Promise<string>>([
  ["contenders", contenders],
  ["partitions", partitions],
  ["discovery", discovery],
  ["resolver", resolver],
]);

/**
 * Benchmarks the SDK's recipes with many participants, some of which are killed. Fails if a recipe violates
 * its guarantees.
 */
export async function benchRecipes(args: string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: { seconds: { type: "string", default: "120" }, help: { type: "boolean", default: false } },
  });
  if (values.help) {
    process.stdout.write(`${USAGE}\n`);
    return;
  }
  for (const name of positionals.length === 0 ? trials.keys() : positionals) {
    const trial = trials.get(name);
    if (trial === undefined)
      throw new Error(`no such trial: ${name}; there are ${[...trials.keys()].join(", ")}`);
    process.stdout.write(`${name}\n${await trial(Number(values.seconds))}\n\n`);
  }
}
