// Runs SDK clients with default options in a separate process: `node fleet.js COUNT ENDPOINT,… [SDK]`.
// Prints the client count once all are connected. Then, for each line on stdin, prints the number of lost
// sessions and the number of reconnection attempts.

import { subscribe } from "node:diagnostics_channel";
import { createInterface } from "node:readline";
import { forEach } from "./loop.ts";
import { sdkOf } from "./scenario.ts";

const CONNECTING = 32;

const [count = "", endpoints = "", sdk] = process.argv.slice(2);
const { connect } = await sdkOf({ sdk });
const signals: AbortSignal[] = [];
await forEach(Array.from({ length: Number(count) }), CONNECTING, async () =>
  signals.push((await connect(endpoints)).sessionSignal),
);
let dials = 0;
subscribe("net.client.socket", () => {
  dials += 1;
});

process.stdout.write(`${signals.length}\n`);
for await (const _ of createInterface(process.stdin)) {
  process.stdout.write(`${signals.filter(({ aborted }) => aborted).length} ${dials}\n`);
}
process.exit();
