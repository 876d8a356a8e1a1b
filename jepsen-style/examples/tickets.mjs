// A service that hands out consecutive ticket numbers under a lock, and its test:
//   quorate-jepsen run --workload ./tickets.mjs --nemesis client-pause --rate 20 --time-limit 30
// The verdict is `ok`: a client that pauses loses its lock, and its late write is rejected. With FENCE=off in
// the environment, that write overwrites a newer number, and the verdict is `illegal`.
import { setTimeout as sleep } from "node:timers/promises";

const isFenced = process.env.FENCE !== "off";

function takeTicket(quorate, desk, signal) {
  const path = `/jepsen/tickets/last/${desk}`;
  const count = async (_signal, lock) => {
    const ticket = Number((await quorate.get(path))?.text() ?? 0) + 1;
    await sleep(150); // prints the ticket
    await quorate.put(path, String(ticket), { fence: isFenced ? lock : null });
    return ticket;
  };
  return quorate.withLock(`/jepsen/tickets/locks/${desk}`, count, { signal });
}

/** @type {import("quorate/checker").CustomWorkload} */
export default {
  model: {
    init: () => 0,
    step: (last) => ({ state: last + 1, output: last + 1 }),
  },
  next: ({ random, keys }) => ({ f: "take", key: random.pick(keys) }),
  perform: (quorate, { key }, signal) => takeTicket(quorate, key, signal),
  // `withLock` reports this outcome only if its function has not started.
  isFailure: (error) => error.outcome === "did-not-happen",
};
