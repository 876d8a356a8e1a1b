import type { Partition, PartitionWorker } from "#sdk";
import { currentProcess } from "../world/world.ts";
import { type LastingSurroundings, untilOpen } from "./lasting-client.ts";

/** The group of workers that clients join, and the number of partitions that they share. */
export const groupPath = "/p/orders";
export const PARTITION_COUNT = 5;

/** Mean milliseconds for which a worker stays in the group. */
const STAY_MS = 10_000;
/** How often a worker checks that it still owns its partition, in milliseconds. */
const WORK_INTERVAL_MS = 100;
/** Longer than any client pause, so that draining a partition never times out. */
const DRAIN_MS = 60_000;

/** Processes partitions, repeatedly leaving and rejoining the group, until the process ends. */
export async function runPartitions(surroundings: LastingSurroundings): Promise<void> {
  const { recorder, ending } = surroundings;
  const { random } = currentProcess();
  const quorate = await untilOpen(surroundings);
  for (let joined = 0; !ending(); joined++) {
    const { client } = recorder;
    const work = async (signal: AbortSignal, partition: Partition): Promise<void> => {
      const { key: path, token } = partition;
      while (!shouldStop(signal, partition)) {
        recorder.tell({ kind: "partitionHeld", path, token });
        await sleep(random.between(0, 2 * WORK_INTERVAL_MS));
      }
      // Simulates finishing the current work before releasing the partition.
      await sleep(random.between(0, 2 * WORK_INTERVAL_MS));
      recorder.tell({ kind: "partitionLeft", path, token, code: lossOf(partition) });
    };
    try {
      const id = `${client}-${joined}`;
      const options = { id, settleMs: random.pick([50, 300]), drainMs: DRAIN_MS, timeoutMs: 4_000 };
      const worker = await quorate?.partitions(groupPath, PARTITION_COUNT, work, options);
      if (worker === undefined) return;
      recorder.tell({ kind: "workerJoined" });
      await stay(worker, performance.now() + random.exponential(STAY_MS), ending);
      // The worker stays in the group at the end of the run, for the final checks.
      if (ending()) return;
      recorder.tell({ kind: "workerLeaves" });
      await worker.leave();
      recorder.tell({ kind: "workerLeft" });
    } catch (error) {
      recorder.failed("partitions", error);
    }
    await sleep(random.between(50, 500));
  }
}

/** Returns whether the worker has been signalled to stop. */
function shouldStop(signal: AbortSignal, partition: Partition): boolean {
  // Reading `signal` checks the clock, so a process that was paused detects a loss before its timers run.
  partition.signal;
  return signal.aborted;
}

async function stay({ signal }: PartitionWorker, untilMs: number, ending: () => boolean): Promise<void> {
  while (!ending() && !signal.aborted && performance.now() < untilMs) await sleep(WORK_INTERVAL_MS);
}

/** Returns the reason why the partition was lost, or undefined if it is still owned. */
function lossOf({ signal }: Partition): string | undefined {
  return signal.aborted ? String(signal.reason?.code) : undefined;
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}
