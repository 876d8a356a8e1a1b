import { parseArgs } from "node:util";
import { sleep } from "../../eventually.ts";
import { table } from "../table.ts";
import { filledCluster } from "./filled-cluster.ts";
import { type LongestTurn, LongTurns } from "./long-turns.ts";
import { questions } from "./questions.ts";
import { isStore, type Store, stores } from "./stores.ts";

/** Shown for a node that had no slow event-loop iteration. */
const SHORT = "under 10";
/** Timeout of a request. Counting a million keys in steps is slow on a busy machine. */
const REQUEST_TIMEOUT_MS = 180_000;
/**
 * Time to wait for a request's background work, and for the nodes' event-loop monitor, which logs a long
 * iteration a few samples after it ends.
 */
const AFTERWARDS_MS = 1_000;

const USAGE = `npm run bench -- turns [stores..] [options]
${Object.entries(stores)
  .map(([name, title]) => `  ${name.padEnd(20)}${title}`)
  .join("\n")}
  --asked TEXT        only questions with this text in their title`;

/** Fills the nodes, sends many kinds of requests, and reports each node's longest event-loop iteration. */
export async function benchTurns(args: string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      asked: { type: "string", default: "" },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(`${USAGE}\n`);
    return;
  }
  for (const name of positionals.length === 0 ? Object.keys(stores) : positionals) {
    if (!isStore(name))
      throw new Error(`no such store: ${name}; there are ${Object.keys(stores).join(", ")}`);
    const rows = await measured(name, values.asked);
    process.stdout.write(
      `${stores[name]}\n${table([["", "leader", "follower", "follower", "collector"], ...rows])}\n\n`,
    );
  }
}

/**
 * Runs a store's requests. Each row has a request, each node's longest iteration (the leader's first), and
 * the longest garbage collection.
 */
async function measured(store: Store, asked: string): Promise<string[][]> {
  await using cluster = await filledCluster(store);
  const client = await cluster.connect({ session: false, requestTimeoutMs: REQUEST_TIMEOUT_MS });
  const turns = new LongTurns(cluster);
  const rows: string[][] = [];
  for (const { title, stores: suitable, ask } of questions) {
    if (!title.includes(asked) || !(suitable?.includes(store) ?? true)) continue;
    const leader = await cluster.waitForLeader();
    turns.take();
    const isAnswered = await ask({ cluster, client }).then(
      () => true,
      (error: unknown) => {
        process.stderr.write(`${title}: ${error}\n`);
        return false;
      },
    );
    await sleep(AFTERWARDS_MS);
    const found = turns.take();
    const ordered = found
      .map((_, at) => found[(leader + at) % found.length])
      .filter((each) => each !== undefined);
    const collectorMs = Math.max(...found.map((each) => each.collectorMs));
    rows.push([isAnswered ? title : `${title} (not answered)`, ...ordered.map(shown), String(collectorMs)]);
    process.stderr.write(`${rows.at(-1)?.join(" | ")}\n`);
  }
  await client.close();
  return rows;
}

function shown({ cpuMs, cause }: LongestTurn): string {
  return cause === undefined ? SHORT : `${cpuMs} (${cause})`;
}
