/** The faults of a disk. Every rate is a probability per write or sync. */
export interface DiskFaults {
  /** The process dies before the write has any effect. */
  readonly crashBefore: number;
  /** The process dies after the write is visible but before it is synced, so a power failure may undo it. */
  readonly crashUnsynced: number;
  /** The process dies after the write is durable but before it is acknowledged. */
  readonly crashAfter: number;
  /** The sync fails. Whether the write is applied, and whether it is durable, is chosen at random. */
  readonly syncError: number;
  /** The disk becomes full, and stays so for a few writes. */
  readonly full: number;
  /** Other data use up the disk's reserve of free space; writes still succeed. */
  readonly lowOnSpace: boolean;
  /** The write is slow. */
  readonly slow: number;
  /** Minimum and maximum duration of a slow write, in milliseconds. */
  readonly slowMsMin: number;
  readonly slowMsMax: number;
  /**
   * Maximum time to copy the state database, in milliseconds. With 0, a copy takes two event-loop iterations.
   */
  readonly copyMsMax: number;
  /**
   * The disk acknowledges syncs without making writes durable. No system can tolerate this on a majority of
   * nodes.
   */
  readonly liesAboutSync: boolean;
}

/** A disk without faults. */
export const noFaults: DiskFaults = {
  crashBefore: 0,
  crashUnsynced: 0,
  crashAfter: 0,
  syncError: 0,
  full: 0,
  lowOnSpace: false,
  slow: 0,
  slowMsMin: 0,
  slowMsMax: 0,
  copyMsMax: 0,
  liesAboutSync: false,
};

/**
 * Maximum number of writes that fail once a disk is full. It is low so that a repeatedly restarting node
 * eventually succeeds.
 */
const FULL_WRITES_MAX = 12;

/** Thrown when a process hits a crash point, or tries to act after it has died. */
export class SimulatedCrash extends Error {
  override readonly name = "SimulatedCrash";
}

/** The error that the operating system or SQLite returns when the disk fails. */
export class DiskFailure extends Error {
  override readonly name = "DiskFailure";
  /** The code that callers see: SQLITE_FULL, SQLITE_IOERR_FSYNC, ENOSPC, EIO, ENOENT. */
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/**
 * The durability of a completed write. An `unsynced` write becomes durable with the next sync. A `failed`
 * write never does: after a failed sync the operating system marks its pages clean, so later syncs neither
 * write them nor report an error.
 */
export type Durability = "durable" | "unsynced" | "failed";

/** The outcome of one write. */
export type Fate =
  | { readonly kind: "done"; readonly durability: Durability }
  | { readonly kind: "crash"; readonly point: CrashPoint }
  | { readonly kind: "syncError"; readonly effect: Durability | "none" }
  | { readonly kind: "full" };

export type CrashPoint = "before" | "unsynced" | "after";

const done: Fate = { kind: "done", durability: "durable" };
const doneUnsynced: Fate = { kind: "done", durability: "unsynced" };
const full: Fate = { kind: "full" };

/** Draws the outcome of each write. Uses no random numbers for faults with a rate of 0. */
export class FaultSource {
  readonly #random: () => number;
  #faults: DiskFaults = noFaults;
  #fullWrites = 0;
  #latencyMs = 0;
  // Whether no write faults are configured, which enables the fast path.
  #calm = true;

  constructor(random: () => number) {
    this.#random = random;
  }

  get faults(): DiskFaults {
    return this.#faults;
  }

  set faults(faults: DiskFaults) {
    this.#faults = faults;
    const { crashBefore, crashUnsynced, crashAfter, syncError, slow } = faults;
    this.#calm = crashBefore + crashUnsynced + crashAfter + syncError + faults.full + slow === 0;
    // Clearing the fault frees the disk's space.
    if (faults.full === 0) this.#fullWrites = 0;
  }

  /**
   * Picks the outcome of the next write. `syncs`: the write goes to the disk, not just the page cache.
   * `waited`: the process blocks until it completes.
   */
  fate(syncs: boolean, waited: boolean): Fate {
    const quiet = this.#faults.liesAboutSync ? doneUnsynced : done;
    return this.#calm ? quiet : this.#drawFate(quiet, syncs, waited);
  }

  #drawFate(quiet: Fate, syncs: boolean, waited: boolean): Fate {
    const { faults } = this;
    if (syncs && waited) this.#latencyMs += this.syncMs();
    if (this.#fullWrites > 0) {
      this.#fullWrites -= 1;
      return full;
    }
    if (this.#happens(faults.full)) {
      this.#fullWrites = Math.floor(this.#random() * FULL_WRITES_MAX);
      return full;
    }
    if (this.#happens(faults.crashBefore)) return { kind: "crash", point: "before" };
    if (this.#happens(faults.crashUnsynced)) return { kind: "crash", point: "unsynced" };
    if (this.#happens(faults.crashAfter)) {
      return { kind: "crash", point: quiet === done ? "after" : "unsynced" };
    }
    if (syncs && this.#happens(faults.syncError)) return { kind: "syncError", effect: this.#drawEffect() };
    return quiet;
  }

  #drawEffect(): Durability | "none" {
    const drawn = this.#random();
    return drawn < 1 / 3 ? "none" : drawn < 2 / 3 ? "failed" : "durable";
  }

  #happens(rate: number): boolean {
    return rate > 0 && this.#random() < rate;
  }

  /**
   * Returns how many of `count` unsynced operations survive a power failure. They reach the disk in order, so
   * the survivors are a prefix.
   */
  survivors(count: number): number {
    return Math.floor(this.#random() * (count + 1));
  }

  /** Returns the duration of a sync, in milliseconds. */
  syncMs(): number {
    const { slow, slowMsMin, slowMsMax } = this.#faults;
    return this.#happens(slow) ? slowMsMin + this.#random() * (slowMsMax - slowMsMin) : 0;
  }

  /** Returns the time needed to copy the state, in milliseconds. */
  copyMs(): number {
    return this.#faults.copyMsMax === 0 ? 0 : this.#random() * this.#faults.copyMsMax;
  }

  /** Returns the total duration of the writes since the last call, in milliseconds. */
  takeLatencyMs(): number {
    const latencyMs = this.#latencyMs;
    this.#latencyMs = 0;
    return latencyMs;
  }
}
