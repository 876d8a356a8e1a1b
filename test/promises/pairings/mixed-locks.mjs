// A workload of the fault tester in which two SDKs contend for each kind of lock. OLD_SDK in the environment is
// the other one's module. The counter shows a lost update, and `isCrowded` holders that should exclude each other.
import { setTimeout as sleep } from "node:timers/promises";

const oldSdk = await import(process.env.OLD_SDK);

const [PERMITS, HOLD_MS, SESSION_TTL_MS, TIMEOUT_MS] = [2, 20, 2_000, 10_000];

/** For each kind: the name of its lock, and how to take it. */
const kinds = {
  mutex: ["mutex", (client, key, options) => client.lock(key, options)],
  read: ["rw", (client, key, options) => client.readLock(key, options)],
  write: ["rw", (client, key, options) => client.writeLock(key, options)],
  permit: ["semaphore", (client, key, options) => client.semaphore(key, PERMITS, options)],
};

const isExclusive = (kind) => kind === "mutex" || kind === "write";
const isCrowded = (holders) =>
  holders.length > (holders.some(isExclusive) ? 1 : holders.includes("permit") ? PERMITS : Infinity);

const oldClients = new WeakMap();

/** Returns the old SDK's client beside one of the fault tester's. It ends with that client's session. */
function oldClientBeside(quorate) {
  return oldClients.getOrInsertComputed(quorate, async () => {
    try {
      const endpoints = (await quorate.members()).map(({ clientEndpoint }) => clientEndpoint);
      const client = await oldSdk.connect(endpoints, { sessionTtlMs: SESSION_TTL_MS });
      quorate.sessionSignal.addEventListener("abort", () => {
        oldClients.delete(quorate);
        client.close().catch(() => {});
      });
      return client;
    } catch (error) {
      oldClients.delete(quorate);
      throw error;
    }
  });
}

/** A failure before the counter was written. */
class NotCounted extends Error {}

async function hold(quorate, { f, key }, signal) {
  const [version, kind] = f.split(" ");
  const [lockKey, counter] = [`/jepsen/mixed/locks/${key}`, `/jepsen/mixed/counts/${key}`];
  let [lock, isWriting] = [undefined, false];
  try {
    const client = version === "old" ? await oldClientBeside(quorate) : quorate;
    lock = await kinds[kind][1](client, lockKey, { signal });
    // A holder marks its own entry, so the mark ends with the lock. It reads all marks at the same revision.
    const { revision } = await client.put(lock.path, kind, { lease: "session", fence: lock, signal });
    const { nodes } = await client.list(lockKey, { recursive: true, revision, signal });
    const holders = nodes.map(({ entry }) => entry?.text()).filter(Boolean);
    const count = Number((await client.get(counter, { signal }))?.text() ?? 0) + (isExclusive(kind) ? 1 : 0);
    await sleep(HOLD_MS);
    isWriting = isExclusive(kind);
    if (isWriting) await client.put(counter, String(count), { fence: lock, signal });
    return { count, isCrowded: isCrowded(holders) };
  } catch (error) {
    throw isWriting ? error : new NotCounted(String(error));
  } finally {
    lock?.release().catch(() => {});
  }
}

const functions = ["old", "new"].flatMap((version) => Object.keys(kinds).map((kind) => `${version} ${kind}`));

/** @type {import("quorate/checker").CustomWorkload} */
export default {
  functions,
  timeoutMs: TIMEOUT_MS,
  model: {
    init: () => 0,
    step(last, { f }) {
      const count = last + (isExclusive(f.split(" ")[1]) ? 1 : 0);
      return { state: count, output: { count, isCrowded: false } };
    },
  },
  next({ random }) {
    const f = random.pick(functions);
    return { f, key: kinds[f.split(" ")[1]][0] };
  },
  perform: hold,
  isFailure: (error) => error instanceof NotCounted || error.outcome === "did-not-happen",
};
