import { setTimeout as pause } from "node:timers/promises";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { type Fault, type FaultName, faults } from "./faults.ts";
import { Journal, type Report } from "./journal.ts";
import { parts, programs } from "./recipes.ts";
import { backUpAndStop, formAnew, restore } from "./restore.ts";
import { UserProgram } from "./user-program.ts";

/** Options of a soak test run. */
export interface DayOptions {
  /** TTL of the programs' sessions, in milliseconds. */
  readonly ttlMs: number;
  /** How long to wait until all recipes work again, in milliseconds. */
  readonly timeoutMs: number;
  /** Receives progress messages. */
  readonly say: (line: string) => void;
}

/** Each recipe's recovery time after a fault, in milliseconds; undefined if it never recovered. */
export interface Recovery {
  readonly fault: string;
  readonly times: ReadonlyMap<string, number | undefined>;
}

/** Milliseconds between checks whether all recipes have recovered. */
const POLL_MS = 50;

/** A soak test: sample applications that run against a cluster under faults. */
export class Day implements AsyncDisposable {
  readonly recoveries: Recovery[] = [];
  readonly #cluster: LocalCluster;
  readonly #options: DayOptions;
  readonly #journal = new Journal(parts);
  #programs: UserProgram<Report>[] = [];
  #isOver = false;
  /**
   * Whether the cluster is being replaced by a new one, in which case the programs exit and are restarted.
   */
  #isReplaced = false;

  private constructor(cluster: LocalCluster, options: DayOptions) {
    this.#cluster = cluster;
    this.#options = options;
  }

  /** Starts a cluster and the programs, and waits until every recipe has worked. */
  static async begin(options: DayOptions): Promise<Day> {
    const day = new Day(await LocalCluster.start({ proxied: true, defaultTimeouts: true }), options);
    try {
      day.#startPrograms();
      await day.#recover("start");
    } catch (error) {
      // Clean up here, since the caller never receives the instance.
      await day[Symbol.asyncDispose]();
      throw error;
    }
    return day;
  }

  /** The violations found so far. */
  get findings(): readonly string[] {
    return this.#journal.findings;
  }

  /** The recipes and pending work that have not recovered since the last fault. */
  get missing(): readonly string[] {
    return this.#journal.missing;
  }

  /** Whether every recipe works, and nothing is wrong. */
  get isHealthy(): boolean {
    return this.findings.length === 0 && this.missing.length === 0;
  }

  #startPrograms(): void {
    this.#programs = programs.map((name) => {
      const args = [this.#cluster.endpoints.join(), name, String(this.#options.ttlMs)];
      const program = new UserProgram("program.ts", name, args, (report: Report) =>
        this.#journal.note(report),
      );
      void program.ended.then(({ code, said }) => {
        const isRight = this.#isOver ? code === 0 : this.#isReplaced && said.includes("HistoryChanged");
        if (!isRight) this.#journal.findings.push(`${name} ended with ${code}: ${said}`);
      });
      return program;
    });
  }

  /** Injects one fault for `forMs`, and waits until every recipe works again. */
  async injectFault(fault: FaultName, forMs: number): Promise<void> {
    this.#options.say(`${fault}, for ${(forMs / 1_000).toFixed(1)} s`);
    const happen: Fault = faults[fault];
    await happen(this.#cluster, forMs);
    await this.#recover(fault);
  }

  /** Wipes all cluster data and restores it from a backup, following docs/runbooks/restore-backup.md. */
  async restore(): Promise<void> {
    this.#options.say("restored from a backup");
    const file = await backUpAndStop(this.#cluster);
    this.#isReplaced = true;
    await formAnew(this.#cluster);
    await this.#programsEnd("after the cluster was formed anew");
    await restore(this.#cluster, file);
    this.#isReplaced = false;
    this.#journal.historyEnded();
    this.#startPrograms();
    await this.#recover("restored");
  }

  async #recover(fault: string): Promise<void> {
    this.#journal.faultEnded();
    const untilMs = performance.now() + this.#options.timeoutMs;
    while (!this.isHealthy && this.findings.length === 0 && performance.now() < untilMs) {
      this.#cluster.throwIfCrashed();
      await pause(POLL_MS);
    }
    const { missing, times } = this.#journal;
    this.recoveries.push({ fault, times });
    const slowest = Math.max(...[...times.values()].map((time) => time ?? Number.POSITIVE_INFINITY));
    this.#options.say(
      missing.length === 0
        ? `all recipes work, after ${(slowest / 1_000).toFixed(1)} s`
        : `these do not work: ${missing.join(", ")}`,
    );
  }

  /** Stops the programs gracefully, as a supervisor would, and waits for them to exit. */
  async end(): Promise<void> {
    this.#isOver = true;
    for (const program of this.#programs) program.signal("SIGTERM");
    await this.#programsEnd("when they are told to");
  }

  async #programsEnd(when: string): Promise<void> {
    const late = pause(this.#options.timeoutMs, true, { ref: false });
    const ends = this.#programs.map(async ({ name, ended }) => {
      const isLate = await Promise.race([ended.then(() => false), late]);
      if (isLate) this.#journal.findings.push(`${name} does not end ${when}`);
    });
    await Promise.all(ends);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const program of this.#programs) program.signal("SIGKILL");
    await Promise.all(this.#programs.map(({ ended }) => ended));
    await this.#cluster[Symbol.asyncDispose]();
  }
}
