import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { commandOf } from "../../built-checkout.ts";
import { root } from "../../cli/cli-run.ts";
import { compileLibraries } from "./counted-process.ts";
import { measure } from "./measure.ts";
import { callNames, roles } from "./plan.ts";
import { countTable, functionList } from "./report.ts";

const USAGE = `npm run bench -- count [options]
  --calls LIST        some of ${callNames}; compare only counts of the same list
  --roles LIST        some of ${roles}; fewer are quicker
  --checkout FOLDER   count another built checkout instead of this one
  --baseline FOLDER   also count this built checkout, and compare
  --functions N       list the N functions with the most instructions, for each call and role`;

/** Counts the instructions, allocated bytes and system calls of single calls. */
export async function benchCount(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      calls: { type: "string", default: "put,get,lock" },
      roles: { type: "string", default: roles.join() },
      checkout: { type: "string", default: root },
      baseline: { type: "string" },
      functions: { type: "string", default: "0" },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) {
    process.stdout.write(`${USAGE}\n`);
    return;
  }
  const plan = { calls: chosen("call", values.calls, callNames), roles: chosen("role", values.roles, roles) };
  if (!/^\d+$/.test(values.functions)) throw new Error("--functions needs a whole number, such as 40");
  const checkouts = [values.checkout, values.baseline].filter((each) => each !== undefined);
  for (const checkout of checkouts) requireBuilt(checkout);
  await compileLibraries();
  process.stderr.write(`Counting on Node.js ${process.versions.node}. This takes several minutes.\n`);
  // If one checkout fails, the other need not run for minutes.
  const stop = new AbortController();
  const runs = checkouts.map((checkout) => measure(checkout, plan, stop.signal));
  const [counts = [], baseline] = await Promise.all(runs).finally(() => stop.abort());
  const length = Number(values.functions);
  const lists = length === 0 ? [] : counts.map((count) => functionList(count, length));
  process.stdout.write(`${[...lists, countTable(counts, baseline)].join("\n\n")}\n`);
}

function chosen<Name extends string>(kind: string, list: string, known: readonly Name[]): Name[] {
  const names = list.split(",");
  const unknown = names.find((name) => !known.some((each) => each === name));
  if (unknown !== undefined) throw new Error(`no such ${kind}: ${unknown}; there are ${known.join(", ")}`);
  return known.filter((name) => names.includes(name));
}

function requireBuilt(checkout: string): void {
  if (!existsSync(commandOf(checkout, "quorate-server")))
    throw new Error(`${checkout} is not built: run node scripts/prepare.mjs there`);
}
