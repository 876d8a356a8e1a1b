// A user's workload: a counter under `withLock`, without `fence`, which the lock's function updates indirectly.
// Node.js runs such code outside the function's async context. SHAPE in the environment selects how:
//   SHAPE=listener quorate-jepsen run --workload ./indirect-counter.mjs --nemesis client-pause --rate 60
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";

/**
 * An update takes a random number of steps. A resumed client therefore writes at once after some pauses, and on
 * a new session after others. The locks also change hands independently, so a pause rarely misses every holder.
 */
const [STEPS_MAX, STEP_MS] = [5, 100];

/** It has no `cause`, because `withLock` would then report the loss of the lock instead. */
class WriteRefused extends Error {
  name = "WriteRefused";
}

async function increment(quorate, path, steps) {
  const count = Number((await quorate.get(path))?.text() ?? 0) + 1;
  for (let step = 0; step < steps; step++) await sleep(STEP_MS);
  await quorate.put(path, String(count)).catch((error) => {
    throw error.code === "FENCED" ? new WriteRefused(error.message) : error;
  });
  return count;
}

let replier;

/** Connects to a server that answers a request with one byte, and closes. */
async function openSocket() {
  replier ??= createServer((socket) => socket.on("error", () => {}).once("data", () => socket.end("!")))
    .listen(0, "127.0.0.1")
    .unref();
  if (!replier.listening) await once(replier, "listening");
  const socket = connect(replier.address().port, "127.0.0.1");
  await once(socket, "connect");
  return socket;
}

/** Like p-limit 3 and fastq, it starts a waiting task from the end of the previous one, and so in its context. */
class TaskQueue {
  #tasks = [];

  add(task) {
    const { promise, resolve, reject } = Promise.withResolvers();
    if (this.#tasks.push(() => task().then(resolve, reject)) === 1) void this.#drain();
    return promise;
  }

  async #drain() {
    for (; this.#tasks.length > 0; this.#tasks.shift()) await this.#tasks[0]();
  }
}

/** Returns a queue that code without a lock keeps busy. */
function busyQueue() {
  const queue = new TaskQueue();
  const chore = () => sleep(10, undefined, { ref: false }).then(() => void queue.add(chore));
  void queue.add(chore);
  return queue;
}

const queues = new WeakMap();

/** Each calls `update` once, from a function that it passes to `locked`, and waits for it. */
const shapes = {
  async listener(locked, update) {
    await using socket = await openSocket();
    return await locked(
      () => new Promise((resolve) => socket.once("data", () => resolve(update())).write("?")),
    );
  },
  async pipeline(locked, update) {
    await using socket = await openSocket();
    return await locked(async () => {
      let count;
      const write = (_chunk, _encoding, done) =>
        update().then((result) => {
          count = result;
          done();
        }, done);
      socket.write("?");
      await pipeline(socket, new Writable({ write }));
      return count;
    });
  },
  queue(locked, update, quorate) {
    const queue = queues.getOrInsertComputed(quorate, busyQueue);
    return locked(() => queue.add(update));
  },
};

/** @type {import("quorate/checker").CustomWorkload} */
export default {
  model: {
    init: () => 0,
    step: (last) => ({ state: last + 1, output: last + 1 }),
  },
  // A process has four clients, so with four keys each counter has a client in every process.
  next: ({ random, keys, client }) => ({
    f: process.env.SHAPE,
    key: keys[client % keys.length],
    input: 1 + random.below(STEPS_MAX),
  }),
  perform: (quorate, { f, key, input: steps }, signal) =>
    shapes[f](
      (work) => quorate.withLock(`/jepsen/indirect/locks/${key}`, work, { signal }),
      () => increment(quorate, `/jepsen/indirect/counts/${key}`, steps),
      quorate,
    ),
  isFailure: (error) => error instanceof WriteRefused || error.outcome === "did-not-happen",
};
