// Runs an `IdleFleet` with default options: `node idle.js COUNT ENDPOINT,… WATCH_EVERY [SDK]`. Prints a line
// once all clients wait. For each line on stdin, it verifies that they are still served, and prints another.

import { createInterface } from "node:readline";
import { IdleFleet } from "./idle-fleet.ts";
import { sdkOf } from "./scenario.ts";

const [count = "", endpoints = "", watchEvery = "", sdk] = process.argv.slice(2);
const { connect } = await sdkOf({ sdk });
const fleet = new IdleFleet();
await fleet.start(Number(count), () => connect(endpoints), Number(watchEvery));

process.stdout.write("\n");
for await (const _ of createInterface(process.stdin)) {
  await fleet.verify();
  process.stdout.write("\n");
}
process.exit();
