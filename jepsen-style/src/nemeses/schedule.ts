import type { Subject } from "../cluster/subject.ts";
import { pauseFor } from "../processes/pause-for.ts";
import type { Random } from "../random/seeded-random.ts";
import type { Fault, Nemesis } from "./nemesis.ts";

/**
 * The least length of a fault-free period in milliseconds. There is one at the start, so that every key
 * gets written, and one after every few faults.
 */
const CALM_MS = 1_000;
/**
 * Number of faults between fault-free periods. Without such periods, clients on a slow machine might never
 * observe the faults' effects.
 */
const STRIKES_TO_CALM = 4;
/** Milliseconds for the nodes to become ready before a fault-free period. */
const READY_TIMEOUT_MS = 20_000;
/** The minimum duration of a fault, in milliseconds: more than the election timeout with its jitter. */
const FAULT_MIN_MS = 2_500;
/** The maximum duration of a fault, in milliseconds: several faults of each kind fit into a minute. */
const FAULT_MAX_MS = 6_000;
/** The minimum and maximum delay between fault injections, in milliseconds. */
const GAP_MIN_MS = 1_000;
const GAP_MAX_MS = 4_000;
/**
 * Maximum concurrent faults. More would usually break the quorum, and leave no successful operations to
 * check.
 */
const ACTIVE_FAULTS_MAX = 2;

/** An action of a nemesis, for the log. */
export interface NemesisEvent {
  /** The kind of fault. */
  readonly nemesis: string;
  /** Whether the fault began or ended. */
  readonly action: "strike" | "heal";
  /** What was done. */
  readonly description: string;
}

/** Yields the nemeses in shuffled rounds, so that each runs early and equally often. */
function* shuffleInRounds<Each>(nemeses: readonly Each[], random: Random): Generator<Each, never> {
  for (;;) yield* random.shuffle(nemeses);
}

/**
 * Injects and heals faults on a schedule derived from the seed, until the signal is aborted. Rejects if a
 * fault cannot be injected or healed. In both cases, it first heals all remaining faults.
 */
export async function runNemeses<Target extends Subject>(
  nemeses: readonly Nemesis<Target>[],
  cluster: Target,
  random: Random,
  log: (event: NemesisEvent) => void,
  signal: AbortSignal,
  calmMs = 0,
): Promise<void> {
  if (nemeses.length === 0) return;
  /**
   * For each nemesis, a promise that resolves when its active fault is healed. These promises may not be
   * awaited, so errors go to `failures` instead.
   */
  const active = new Map<string, Promise<void>>();
  const failures: unknown[] = [];
  const sequence = shuffleInRounds(nemeses, random);
  let gapMs = GAP_MIN_MS;
  try {
    for (let strikes = 0; !signal.aborted && failures.length === 0; strikes++) {
      if (strikes % STRIKES_TO_CALM === 0) {
        if (strikes > 0) await recovered(cluster, active, signal);
        await pauseFor(Math.max(CALM_MS, calmMs), signal);
      }
      const nemesis = sequence.next().value;
      const { name } = nemesis;
      if (active.has(name)) {
        await active.get(name);
        // Pause after the fault, so that clients can observe its effects even when there is only one nemesis.
        await pauseFor(gapMs, signal);
      }
      while (active.size >= ACTIVE_FAULTS_MAX) await Promise.race(active.values());
      if (signal.aborted) break;
      const fault = await nemesis.strike(cluster, random);
      const durationMs = FAULT_MIN_MS + random.below(FAULT_MAX_MS - FAULT_MIN_MS);
      if (fault !== undefined) {
        log({ nemesis: name, action: "strike", description: fault.description });
        const healed = healAfter(name, fault, durationMs, log, signal)
          .catch((error: unknown) => void failures.push(error))
          .finally(() => active.delete(name));
        active.set(name, healed);
      }
      gapMs = GAP_MIN_MS + random.below(GAP_MAX_MS - GAP_MIN_MS);
      await pauseFor(gapMs, signal);
    }
  } finally {
    await Promise.all(active.values());
  }
  if (failures.length > 0) throw failures[0];
}

/** Waits until all faults have ended and the nodes are ready. */
async function recovered(
  cluster: Subject,
  active: ReadonlyMap<string, Promise<void>>,
  signal: AbortSignal,
): Promise<void> {
  await Promise.all(active.values());
  // Stops waiting when the run ends, or when a node has exited by itself.
  await cluster.waitUntilReady(READY_TIMEOUT_MS, signal).catch(() => false);
}

async function healAfter(
  nemesis: string,
  fault: Fault,
  durationMs: number,
  log: (event: NemesisEvent) => void,
  signal: AbortSignal,
): Promise<void> {
  await pauseFor(durationMs, signal);
  await fault.heal();
  log({ nemesis, action: "heal", description: fault.description });
}
