import { type FaultKind, faultKinds } from "../run/fault-kinds.ts";
import { cloneCluster, cloneMember, rollBack } from "./clones.ts";
import { loseVolume, reuseAddresses, slowDns, startNamesake } from "./containers.ts";
import { contestedRemoval } from "./contested-removal.ts";
import { copyDirectory } from "./copies.ts";
import { destroy, failDisk, fillDisks, loseDiskEarly, rotState } from "./disks.ts";
import {
  blockOneWay,
  congestion,
  cutOffNextLeader,
  isolateLeader,
  partitionSome,
  slowLink,
} from "./links.ts";
import { rotLog } from "./log-rot.ts";
import { cutOffMinority } from "./minority.ts";
import { narrowLinks } from "./narrow-links.ts";
import { forgetConnections, oneConnection, resetConnections } from "./one-connection.ts";
import { outage } from "./outages.ts";
import {
  changeClockRate,
  hangOne,
  jumpWallClock,
  killSome,
  killSomeClient,
  pauseClient,
  pauseSome,
  stopSome,
  upgradeSome,
} from "./processes.ts";
import type { Scene, Victims } from "./scene.ts";
import { slowReader } from "./slow-readers.ts";

export type { Administration, Victims } from "./scene.ts";

type Inject = (scene: Scene) => boolean;

/**
 * The injector for each kind of fault. Each returns whether the fault occurred immediately; a scheduled fault
 * is counted when it occurs.
 */
const injections: Readonly<Record<FaultKind, Inject>> = {
  kill: (scene) => killSome(scene, false),
  power: (scene) => killSome(scene, true),
  pause: pauseSome,
  partition: partitionSome,
  isolateLeader,
  newLeader: cutOffNextLeader,
  oneWay: blockOneWay,
  oneConnection,
  halfOpen: forgetConnections,
  reset: resetConnections,
  slowLink,
  congestion,
  diskCrash: (scene) => failDisk(scene, { crashBefore: 0.02, crashUnsynced: 0.02, crashAfter: 0.02 }),
  diskError: (scene) => failDisk(scene, { syncError: 0.05 }),
  diskFull: (scene) => failDisk(scene, { full: 0.05 }),
  diskStall: (scene) => failDisk(scene, { slow: 1, slowMsMin: 100, slowMsMax: 3_000 }),
  clockRate: changeClockRate,
  wallJump: jumpWallClock,
  transfer: ({ administration }) => administration.transfer(),
  membership: ({ administration }) => administration.changeMembership(),
  move: ({ administration }) => administration.move(),
  contestedRemoval,
  copy: copyDirectory,
  wipe: (scene) => destroy(scene, (node) => node.disk.wipe()),
  bitRot: (scene) => (scene.random.chance(0.3) ? destroy(scene, rotState) : rotLog(scene)),
  clientPause: pauseClient,
  clientKill: killSomeClient,
  slowReader,
  stop: stopSome,
  upgrade: upgradeSome,
  hang: hangOne,
  minority: cutOffMinority,
  outage,
  lowSpace: fillDisks,
  narrow: narrowLinks,
  reusedAddress: reuseAddresses,
  slowDns,
  lostVolume: loseVolume,
  namesake: startNamesake,
  clonedCluster: cloneCluster,
  clonedMember: cloneMember,
  rollback: rollBack,
};

const harmless: ReadonlySet<FaultKind> = new Set(["wallJump", "clockRate", "clientKill"]);

/** Injects faults, each kind on its own schedule, several at the same time. */
export class Nemesis {
  readonly counts = new Map<FaultKind, number>();
  /** When the latest fault began that can delay a client. */
  lastFaultMs = 0;
  readonly #scene: Scene;
  /** Incremented on each start, to invalidate faults that were scheduled before the last stop. */
  #starts = 0;
  #stopped = true;

  constructor(victims: Victims) {
    this.#scene = {
      ...victims,
      later: (delayMs, label, run) => {
        const preparedIn = this.#starts;
        victims.world.after(delayMs, undefined, label, () => {
          if (!this.#stopped && preparedIn === this.#starts) run();
        });
      },
      happened: (kind) => {
        this.counts.set(kind, (this.counts.get(kind) ?? 0) + 1);
        if (!harmless.has(kind)) this.lastFaultMs = victims.world.nowMs;
      },
    };
  }

  start(): void {
    this.#stopped = false;
    this.#starts += 1;
    const { options, network } = this.#scene;
    for (const kind of faultKinds) {
      const meanMs = options.faults[kind];
      if (meanMs !== undefined) this.#next(kind, meanMs);
    }
    const { lossRate, duplicationRate, reorderingRate, replayRate } = options;
    network.messageFaults = { lossRate, duplicationRate, reorderingRate, replayRate };
  }

  /**
   * Wipes an initial member's disk after all initial members know a leader, but before the log has any record
   * of them.
   */
  loseDiskEarly(): void {
    loseDiskEarly(this.#scene);
  }

  #next(kind: FaultKind, meanMs: number): void {
    const { random, later, happened } = this.#scene;
    later(random.exponential(meanMs), kind, () => {
      if (injections[kind](this.#scene)) happened(kind);
      this.#next(kind, meanMs);
    });
  }

  /**
   * Stops injecting faults, including scheduled ones, until the next start. Active faults no longer end on
   * their own, so the caller must heal them.
   */
  stop(): void {
    this.#stopped = true;
    const { cluster, administration } = this.#scene;
    cluster.onNextLeader = undefined;
    cluster.copies.endAll();
    cluster.endStops();
    administration.askAnybody();
    for (const { process } of cluster.live) if (process !== undefined) process.stepAlarm = undefined;
  }
}
