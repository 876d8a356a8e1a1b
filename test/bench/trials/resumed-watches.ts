import { EtcdClient } from "../../etcd/etcd-client.ts";
import { sleep } from "../../eventually.ts";
import { type Figures, type Outcome, outcomeOf } from "../comparison/outcome.ts";
import { forEach } from "../load/loop.ts";
import { latenciesOf } from "../statistics.ts";
import type { Installed, System } from "../systems/system.ts";
import { processorSeconds } from "../systems/usage.ts";
import type { Trial } from "./trial.ts";

const WATCHES = 10_000;
const STREAMS = 10;
/** Revisions after the oldest watch: nearly the whole default history. */
const REVISIONS = { usual: 99_000, quick: 10_000 };
const PUTS_IN_FLIGHT = 200;
const KEYS_PER_TXN = 100;
const GET_EVERY_MS = 20;
const TIMES = 3;

const keyOf = (watch: number): Uint8Array => Buffer.from(`/bench/watched/${watch}`);
const numbers = (count: number): number[] => [...Array(count).keys()];

/** Measures what it costs a node when its etcd clients reconnect, and resume their idle watches. */
export const resumedWatches: Trial = {
  title: "10,000 watches resume from all over a full history",
  figures: { cpuSeconds: "CPU seconds of the node", getP99Ms: "p99 ms of another client's gets" },
  seconds: (quick) => (quick ? 30 : 120),
  async run(systems, quick) {
    const outcomes: Outcome<Figures>[] = [];
    for (const system of systems)
      outcomes.push(await measure(system, quick ? REVISIONS.quick : REVISIONS.usual));
    return outcomes;
  },
};

async function measure({ name, start }: Installed, revisions: number): Promise<Outcome<Figures>> {
  if (name === "zookeeper") return { unmeasured: "its watches do not resume from a revision" };
  const runs: Figures[] = [];
  try {
    await using system = await start();
    const first = await fill(system, revisions);
    for (let time = 0; time < TIMES; time++) runs.push(await resume(system, first, revisions));
    return outcomeOf("etcd's API", runs);
  } catch (error) {
    return outcomeOf("etcd's API", runs, String(error));
  }
}

function clientOf({ etcdEndpoints, endpoints }: System): EtcdClient {
  return new EtcdClient((etcdEndpoints ?? endpoints)[0] ?? "");
}

/** Writes the history, which ends with one change for each watch. Returns its first revision. */
async function fill(system: System, revisions: number): Promise<number> {
  const client = clientOf(system);
  try {
    const { header } = await client.call("put", { key: Buffer.from("/bench/first") });
    await forEach(numbers(revisions), PUTS_IN_FLIGHT, (at) =>
      client.call("put", { key: Buffer.from(`/bench/other/${at % 1_000}`) }),
    );
    for (let from = 0; from < WATCHES; from += KEYS_PER_TXN) {
      const success = numbers(KEYS_PER_TXN).map(
        (at) => ({ request: { case: "requestPut", value: { key: keyOf(from + at) } } }) as const,
      );
      await client.call("txn", { success });
    }
    return Number(header?.revision);
  } finally {
    client.close();
  }
}

async function resume(system: System, first: number, revisions: number): Promise<Figures> {
  const reader = clientOf(system);
  const watchers = numbers(STREAMS).map(() => clientOf(system));
  const pids = system.pids.slice(0, 1);
  const micros: number[] = [];
  let isOver = false;
  const beforeSeconds = processorSeconds(pids);
  const reading = async (): Promise<void> => {
    for (; !isOver; await sleep(GET_EVERY_MS)) {
      const beganMs = performance.now();
      await reader.call("range", { key: keyOf(0) });
      micros.push((performance.now() - beganMs) * 1_000);
    }
  };
  const watching = watchers.map(async (client, stream) => {
    const call = client.watch();
    for (let at = stream; at < WATCHES; at += STREAMS) {
      // 7,919 is a prime, so the watches arrive in no order of their revisions.
      const startRevision = BigInt(first + ((at * 7_919) % revisions));
      call.send({ case: "createRequest", value: { key: keyOf(at), startRevision } });
    }
    const responses = await call.until(({ length }) => length >= (2 * WATCHES) / STREAMS);
    if (responses.some(({ canceled }) => canceled)) throw new Error("a watch was cancelled");
    return call;
  });
  try {
    const watched = Promise.all(watching).finally(() => {
      isOver = true;
    });
    const [calls] = await Promise.all([watched, reading()]);
    const cpuSeconds = processorSeconds(pids) - beforeSeconds;
    for (const call of calls) call.end();
    return { cpuSeconds, getP99Ms: latenciesOf(micros).p99Ms };
  } finally {
    for (const client of [reader, ...watchers]) client.close();
  }
}
