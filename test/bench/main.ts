// Usage: npm run bench -- [checker | count | features | leak | start | storage | turns | document] [options].
// Every subcommand accepts --help.
import { benchChecker } from "./checker/checker.ts";
import { compare } from "./comparison/compare.ts";
import { documentResults } from "./comparison/document.ts";
import { benchCount } from "./count/count.ts";
import { benchFeatures } from "./features/features.ts";
import { benchLeak } from "./leak.ts";
import { leaveNothing } from "./leave-nothing.ts";
import { benchStart } from "./start.ts";
import { benchStorage } from "./storage/storage.ts";
import { benchTurns } from "./turns/turns.ts";

const benchmarks = new Map<string, (args: string[]) => void | Promise<void>>([
  ["checker", benchChecker],
  ["count", benchCount],
  ["features", benchFeatures],
  ["leak", benchLeak],
  ["start", benchStart],
  ["storage", benchStorage],
  ["turns", benchTurns],
  ["document", documentResults],
]);

leaveNothing();
// An uncaught error comes from a leftover of an earlier case. Report it, and continue with the other cases.
process.on("uncaughtException", (error) => {
  process.stderr.write(`${error.stack}\n`);
  process.exitCode = 1;
});
const [first = "", ...rest] = process.argv.slice(2);
const chosen = benchmarks.get(first);
try {
  await (chosen === undefined ? compare(process.argv.slice(2)) : chosen(rest));
} catch (error) {
  process.stderr.write(`${error}\n`);
  process.exitCode = 1;
}
