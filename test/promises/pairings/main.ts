import { root } from "../../cli/cli-run.js";
import { checkoutOf } from "../checkout.js";
import { previousRelease } from "../released.js";
import { failures, regressions } from "./comparison.js";
import { etcdScenarios } from "./etcd-scenarios.js";
import { nativeScenarios } from "./native-scenarios.js";
import { resultsOf } from "./pairing.js";

// Runs the scenarios for all four combinations of old and new clients and servers. A check that passes with
// the old client and server must give the same result in every combination. All checks must pass with the new
// client and server.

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
  const broken = new Set([...regressions(before, now), ...(client === server ? failures(now) : [])]);
  console.log(`${client} client, ${server} server: ${broken.size} broken`);
  for (const line of broken) console.log(`  ${line}`);
  if (broken.size > 0) process.exitCode = 1;
}
process.exit();
