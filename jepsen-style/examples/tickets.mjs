// A service that hands out consecutive ticket numbers under a lock, and its test:
//   quorate-jepsen run --workload ./tickets.mjs --nemesis client-pause --rate 20 --time-limit 30
// The verdict is `illegal`: a client that pauses loses its lock, and then overwrites a newer number.
// With FENCE=1 in the environment, the cluster rejects that write, and the verdict is `ok`.
import { setTimeout as sleep } from "node:timers/promises";

async function takeTicket(quorate, desk, signal) {
  const lock = await quorate.lock(`/jepsen/tickets/locks/${desk}`, { signal });
  try {
    const path = `/jepsen/tickets/last/${desk}`;
    const ticket = Number((await quorate.get(path))?.text() ?? 0) + 1;
    await sleep(150); // prints the ticket
    await quorate.put(path, String(ticket), process.env.FENCE === "1" ? { fence: lock } : {});
    return ticket;
  } finally {
    // A release that times out continues in the background, and must not hide the outcome.
    await lock.release().catch(() => undefined);
  }
}

/** @type {import("quorate/checker").CustomWorkload} */
export default {
  model: {
    init: () => 0,
    step: (last) => ({ state: last + 1, output: last + 1 }),
  },
  next: ({ random, keys }) => ({ f: "take", key: random.pick(keys) }),
  perform: (quorate, { key }, signal) => takeTicket(quorate, key, signal),
  // The put is the only write and the last call, so any other error means that no ticket was taken.
  isFailure: (error) => error.outcome === "did-not-happen",
};
