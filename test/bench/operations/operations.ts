import { parseArgs } from "node:util";
import { SERVER } from "../../cluster/server-run.js";
import { backup } from "./backup.js";
import { distance } from "./distance.js";
import { rolling } from "./rolling.js";

const USAGE = `npm run bench -- operations [names..] [options]
  backup              a backup while puts go on, and its restore into another cluster, compared by a hash
  rolling             three nodes restarted one after the other while puts go on
  distance            puts, lists and a snapshot where each way between two nodes, and to the client, takes 25 to 200 ms
  --keys 1000000      keys of 64 B in the backup
  --rate 1000         puts a second during the restarts
  --from FILE         the server that the restarts replace, for an upgrade: bundle/main.js of an older version`;

/** Measures how maintenance operations affect clients. */
export async function benchOperations(args: string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      keys: { type: "string", default: "1000000" },
      rate: { type: "string", default: "1000" },
      from: { type: "string", default: SERVER },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(`${USAGE}\n`);
    return;
  }
  const trials = new Map<string, () => Promise<string>>([
    ["backup", () => backup(Number(values.keys))],
    ["distance", distance],
    ["rolling", () => rolling(Number(values.rate), values.from)],
  ]);
  for (const name of positionals.length === 0 ? trials.keys() : positionals) {
    const trial = trials.get(name);
    if (trial === undefined)
      throw new Error(`no such trial: ${name}; there are ${[...trials.keys()].join(", ")}`);
    process.stdout.write(`${name}\n${await trial()}\n\n`);
  }
}
