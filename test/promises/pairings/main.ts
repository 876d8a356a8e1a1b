import { root } from "../../cli/cli-run.ts";
import { checkoutOf } from "../checkout.ts";
import { previousRelease } from "../released.ts";
import { failures, needsUpgrade, regressions } from "./comparison.ts";
import { etcdScenarios } from "./etcd-scenarios.ts";
import { problemsUnderFaults } from "./faults.ts";
import { nativeScenarios } from "./native-scenarios.ts";
import { resultsOf } from "./pairing.ts";
import { problemsOfUpgrade } from "./upgrade.ts";

// Runs the scenarios for all four combinations of old and new clients and servers. A check that passes with
// the old client and server must give the same result in every combination, except that a new client may ask
// for the upgrade of an old server. All checks must pass with the new client and server. Then the two versions
// run together, during an upgrade and under faults.

function report(title: string, broken: readonly string[]): void {
  console.log(`${title}: ${broken.length} broken`);
  for (const line of broken) console.log(`  ${line}`);
  if (broken.length > 0) process.exitCode = 1;
}

const args = process.argv.slice(2);
if (args.length > 2 || args.some((arg) => arg.startsWith("-"))) {
  console.error(
    "usage: npm run pairings [-- OLD [NEW]], each a commit or a built checkout; by default the previous release and this checkout",
  );
  process.exit(2);
}
const checkouts = { old: checkoutOf(args[0] ?? previousRelease().version), new: checkoutOf(args[1] ?? root) };
const scenarios = { ...nativeScenarios, ...etcdScenarios };
const before = await resultsOf(scenarios, { client: checkouts.old, server: checkouts.old });
console.log(
  `old client, old server: ${before.size} checks, of which ${failures(before).length} fail and are not compared`,
);
for (const [client, server] of [
  ["old", "new"],
  ["new", "old"],
  ["new", "new"],
] as const) {
  const now = await resultsOf(scenarios, { client: checkouts[client], server: checkouts[server] });
  const found = [...new Set([...regressions(before, now), ...(client === server ? failures(now) : [])])];
  const waiting = server === "old" ? found.filter(needsUpgrade) : [];
  report(
    `${client} client, ${server} server`,
    found.filter((line) => !waiting.includes(line)),
  );
  for (const line of waiting) console.log(`  needs new nodes: ${line.split(": ", 2).join(": ")}`);
}
report("an upgrade node by node", await problemsOfUpgrade(checkouts));
report("both SDKs' locks under faults", await problemsUnderFaults(checkouts));
process.exit();
