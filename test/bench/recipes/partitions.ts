import type { PartitionWorker, Quorate } from "@quorate/sdk";
import { LocalCluster } from "../../cluster/local-cluster.js";
import { eventually, sleep } from "../../eventually.js";
import { inDigits, latenciesOf } from "../statistics.js";
import { machineMs } from "./clock.js";

const WORKERS = 50;
const PARTITIONS = 1_000;
/** Timeout for all workers to join. */
const SETTLED_MS_MAX = 120_000;

interface Worker {
  readonly client: Quorate;
  readonly worker: PartitionWorker;
}

/** Tracks each partition's worker, as observed by the work callbacks. */
class Ownership {
  readonly owners = new Map<number, number>();
  /** When work on each partition last began. */
  readonly begunMs = new Map<number, number>();
  moved = 0;
  #last = new Map<number, number>();

  async work(name: number, partition: number, signal: AbortSignal): Promise<void> {
    const other = this.owners.get(partition);
    if (other !== undefined) throw new Error(`partition ${partition} is worked on by ${other} and ${name}`);
    this.owners.set(partition, name);
    this.begunMs.set(partition, machineMs());
    if (this.#last.get(partition) !== name) this.moved += 1;
    this.#last.set(partition, name);
    if (!signal.aborted)
      await new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
    this.owners.delete(partition);
  }
}

/** Runs 50 workers that share 1,000 partitions, while workers alternately leave and join. */
export async function partitions(seconds: number): Promise<string> {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  const ownership = new Ownership();
  let names = 0;
  const join = async (): Promise<Worker> => {
    const name = ++names;
    const client = await cluster.connect();
    const worker = await client.partitions("/bench/work", PARTITIONS, (signal, partition) =>
      ownership.work(name, partition.id, signal),
    );
    return { client, worker };
  };
  const workers = await Promise.all(Array.from({ length: WORKERS }, join));
  const settled = (): Promise<unknown> =>
    eventually(
      () => {
        const shares = workers.map(({ worker }) => worker.owned.length);
        const isEven = Math.max(...shares) - Math.min(...shares) <= 1;
        return ownership.owners.size === PARTITIONS && isEven;
      },
      "every partition to have its worker",
      SETTLED_MS_MAX,
    );
  await settled();
  const reassignedMs: number[] = [];
  let least = 0;
  let changes = 0;
  ownership.moved = 0;
  const untilMs = machineMs() + seconds * 1_000;
  while (machineMs() < untilMs) {
    changes += 1;
    const startedMs = machineMs();
    if (changes % 2 === 1) {
      const gone = workers.shift();
      // All partitions of the departing worker must be reassigned.
      least += gone?.worker.owned.length ?? 0;
      await gone?.worker.leave();
      await gone?.client.close();
    } else {
      workers.push(await join());
      least += Math.floor(PARTITIONS / workers.length);
    }
    await settled();
    for (const ms of ownership.begunMs.values()) if (ms > startedMs) reassignedMs.push(ms - startedMs);
    await sleep(200);
  }
  await Promise.all(workers.map(({ client }) => client.close()));
  const { p50Ms, p99Ms } = latenciesOf(reassignedMs.map((ms) => ms * 1_000));
  return [
    `${WORKERS} workers, ${PARTITIONS.toLocaleString("en")} partitions, ${changes} workers came or went: none had two owners`,
    `${ownership.moved} partitions moved, where ${least} had to`,
    `from the change to the new owner's work: p50 ${inDigits(p50Ms)} ms, p99 ${inDigits(p99Ms)} ms`,
  ].join("\n");
}
