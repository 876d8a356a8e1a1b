// Workers that discover each other, elect a leader, and follow a configuration that can change at runtime:
//
//   npm start                                  # a local cluster
//   node sdk/examples/workers.mjs              # in as many terminals as you like
//   npx quorate put /config/workers/pace '{ "everyMs": 200 }'
//
// Stop or kill any worker, including the leader, and the others continue.
import { setTimeout as pause } from "node:timers/promises";
import { connect } from "quorate";
import * as v from "valibot";

const endpoints = process.argv[2] ?? "127.0.0.1:7400,127.0.0.1:7410,127.0.0.1:7420";
const name = process.argv[3] ?? `worker-${process.pid}`;

const quorate = await connect(endpoints);
const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => stop.abort());

// Settings that can change at runtime. Changes that fail schema validation are ignored.
const config = await quorate.config("/config/workers", {
  pace: v.optional(v.object({ everyMs: v.pipe(v.number(), v.minValue(10)) }), { everyMs: 1_000 }),
});
config.onChange(({ documents }) => console.log(`${name}: every ${documents.pace.everyMs} ms from now on`));

// Discover the other workers, and register this one.
const workers = await quorate.discover("/services/workers");
const registration = await quorate.register("/services/workers", name);
const orders = quorate.ids("/ids/orders");

// The leader assigns the work. Its writes are fenced, so a leader that was paused and replaced cannot change
// anything.
const leading = quorate.runWhileLeading(
  "/leader/workers",
  name,
  async (signal, leadership) => {
    console.log(`${name}: leads`);
    while (!signal.aborted) {
      const order = await orders.next();
      const worker = workers.pick()?.address ?? name;
      await quorate.put(`/orders/${worker}`, String(order), { fence: leadership });
      await pause(config.documents.pace.everyMs, undefined, { signal });
    }
  },
  { signal: stop.signal },
);

// Each worker processes its assigned work.
try {
  const lasting = { signal: stop.signal, unservedTimeoutMs: Number.POSITIVE_INFINITY };
  for await (const { entry } of quorate.watch(`/orders/${name}`, lasting)) {
    if (entry !== undefined) console.log(`${name}: does order ${entry.text()}`);
  }
} catch (error) {
  if (!stop.signal.aborted) throw error;
}

await leading;
await registration.leave();
await quorate.close();
