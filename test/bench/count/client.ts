// The client of a count. It makes one call at a time, and tells all processes where each window begins and
// ends. Its timers follow the virtual clock.
import { setTimeout as sleep } from "node:timers/promises";
import { type CallName, type ClientTask, WARM_UP_WINDOWS, WINDOW_CALLS, WINDOW_SIGNAL } from "./plan.ts";

const KEY = "/bench/key";
const VALUE = new Uint8Array(256).fill(118);
/** Enough for every process to handle a signal or the last message of a call. */
const SETTLE_MS = 2;
/** Enough for the nodes to start, elect the preferred leader and agree on their formats. */
const START_MS = 1_000;

const task: ClientTask = JSON.parse(process.argv[2] ?? "");
const sdk: typeof import("#sdk") = await import(task.sdk);
await sleep(START_MS);
const client = await sdk.connect(task.leaderEndpoint);
const calls: Record<CallName, () => Promise<unknown>> = {
  put: () => client.put(KEY, VALUE),
  "put-ttl": () => client.put(KEY, VALUE, { ttlMs: 3_600_000 }),
  get: () => client.get(KEY),
  lock: async () => (await client.lock("/bench/lock")).release(),
};

async function signalAll(): Promise<void> {
  await sleep(SETTLE_MS);
  for (const pid of [...task.serverPids, process.pid]) process.kill(pid, WINDOW_SIGNAL);
  await sleep(SETTLE_MS);
}

await calls.put();
for (let round = 0; round <= WARM_UP_WINDOWS; round++) {
  for (const name of task.calls) {
    await signalAll();
    for (let call = 0; call < WINDOW_CALLS; call++) await calls[name]();
    await signalAll();
  }
}
const { role } = await client.status(task.leaderEndpoint);
if (role !== "leader") throw new Error("the wrong node leads: run the count again");
process.exit(0);
