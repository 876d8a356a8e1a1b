import { isOlder } from "../cluster/simulated-node.ts";
import type { Process } from "../world/process.ts";
import type { World } from "../world/world.ts";
import { pickSome, type Scene, someLive, touchable } from "./scene.ts";

/**
 * Kills one node after it has handled a few more events, or sometimes all nodes at once, as in a data centre
 * power failure.
 */
export function killSome(scene: Scene, power: boolean): boolean {
  const { cluster, random, options, happened } = scene;
  const drawDownMs = (): number => 20 + random.exponential(random.pick([200, 1_500, 6_000]) * options.tempo);
  if (random.chance(0.15)) {
    // Kill all nodes simultaneously, so that none can react to another's failure.
    const { live } = cluster;
    for (const node of live) cluster.killForAWhile(node, power, drawDownMs());
    return live.length > 0;
  }
  const node = someLive(scene);
  const process = node?.process;
  if (node === undefined || process === undefined) return false;
  const downMs = drawDownMs();
  // Kill the process after a number of its own events, rather than at a fixed time.
  process.stepAlarm = {
    at: process.steps + random.integer(1, 30),
    run: () => {
      happened(power ? "power" : "kill");
      cluster.killForAWhile(node, power, downMs);
    },
  };
  return false;
}

/** A graceful restart: the node transfers leadership, and completes all calls before it stops. */
export function stopSome(scene: Scene): boolean {
  const { cluster, random, options } = scene;
  const node = someLive(scene);
  if (node?.server === undefined) return false;
  cluster.stopForAWhile(node, 20 + random.exponential(random.pick([200, 1_500]) * options.tempo));
  return true;
}

/** Number of overlapping pauses per process. A process resumes when its last pause ends. */
const pauses = new WeakMap<Process, number>();

/** Pauses a process for `ms`. */
export function pauseFor({ world, network, later }: Scene, process: Process, ms: number): void {
  // Nothing to resume if all faults were healed in the meantime.
  if (process.blockedUntilMs !== Number.POSITIVE_INFINITY) pauses.delete(process);
  pauses.set(process, (pauses.get(process) ?? 0) + 1);
  world.pause(process);
  network.paused(process);
  later(ms, "resume", () => {
    const left = (pauses.get(process) ?? 1) - 1;
    pauses.set(process, left);
    if (left === 0) world.resume(process);
  });
}

export function pauseSome(scene: Scene): boolean {
  const { random, options } = scene;
  const process = someLive(scene)?.process;
  if (process === undefined) return false;
  pauseFor(scene, process, random.exponential(random.pick([300, 1_500, 5_000]) * options.tempo));
  return true;
}

/** Minimum time between hangs, which lets the node catch up and clients reconnect. */
const HANG_PAUSE_MS = 3_000;

/** Earliest simulation time at which the next hang may start, per run. */
const hangFreeMs = new WeakMap<World, { atMs: number }>();

/** Hangs one node at a time, for up to three session TTLs. */
export function hangOne(scene: Scene): boolean {
  const { world, random, options, cluster } = scene;
  const free = hangFreeMs.get(world) ?? { atMs: 0 };
  hangFreeMs.set(world, free);
  const process = someLive(scene)?.process;
  if (world.nowMs < free.atMs || process === undefined || cluster.leader === undefined) return false;
  const ms = options.sessionTtlMs * random.pick([0.5, 1.5, 3]);
  free.atMs = world.nowMs + ms + HANG_PAUSE_MS;
  pauseFor(scene, process, ms);
  return true;
}

export function pauseClient(scene: Scene): boolean {
  const { random, clients } = scene;
  const process = pickSome(clients(), random);
  if (process === undefined) return false;
  pauseFor(scene, process, random.exponential(2_000));
  return true;
}

export function killSomeClient({ random, clients, killClient }: Scene): boolean {
  const process = pickSome(clients(), random);
  if (process === undefined) return false;
  killClient(process);
  return true;
}

/** Upgrades one outdated node by restarting it with the newest version. */
export function upgradeSome(scene: Scene): boolean {
  const { cluster, random } = scene;
  const node = pickSome(touchable(scene).filter(isOlder), random);
  if (node === undefined) return false;
  const downMs = 20 + random.exponential(500);
  cluster.upgrade(node, downMs);
  return true;
}

export function changeClockRate(scene: Scene): boolean {
  const { random, world, options } = scene;
  const process = someLive(scene)?.process;
  if (process === undefined || options.clockDriftMax === 0) return false;
  const drift = options.clockDriftMax;
  process.setClockRate(random.between(1 - drift, 1 + drift), world.nowMs);
  return true;
}

const YEAR_MS = 365 * 86_400_000;

/** Sets a wall clock wrong by up to a minute, or by a year until it is corrected. */
export function jumpWallClock(scene: Scene): boolean {
  const { random } = scene;
  const process = someLive(scene)?.process;
  if (process === undefined) return false;
  if (random.chance(0.5)) {
    process.jumpWallClock(random.between(-1, 1) * 60_000);
    return true;
  }
  const byMs = random.pick([-YEAR_MS, YEAR_MS]);
  process.jumpWallClock(byMs);
  scene.later(random.exponential(3_000), "wall clock corrected", () => process.jumpWallClock(-byMs));
  return true;
}
