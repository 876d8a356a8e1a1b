import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** Where distributions install the multithreaded build of libfaketime. */
const LIBRARIES = ["x86_64", "aarch64"]
  .map((machine) => `/usr/lib/${machine}-linux-gnu/faketime/libfaketimeMT.so.1`)
  .concat("/usr/lib64/faketime/libfaketimeMT.so.1");

/** How often a server reloads its clock setting, in seconds. */
const RELOAD_INTERVAL_S = 1;

/** The wall clocks of servers, each set by a file. Monotonic clocks are unaffected, as on any machine. */
export class WallClocks {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** The library to preload into servers; undefined if not installed. */
  static get library(): string | undefined {
    return LIBRARIES.find((path) => existsSync(path));
  }

  /**
   * The shared-memory files that the library leaves behind after a kill. They would keep a new process with
   * that id from starting.
   */
  static leftoversOf(pid: number): string[] {
    return [`/dev/shm/faketime_shm_${pid}`, `/dev/shm/sem.faketime_sem_${pid}`];
  }

  /**
   * Returns the environment variables that make a server's clock adjustable. The clock starts at the real
   * time.
   */
  environmentOf(name: string): Readonly<Record<string, string>> {
    const { library } = WallClocks;
    if (library === undefined) throw new Error("libfaketime is not installed");
    this.set(name, 0, 1);
    return {
      LD_PRELOAD: library,
      FAKETIME_TIMESTAMP_FILE: this.#fileOf(name),
      FAKETIME_CACHE_DURATION: String(RELOAD_INTERVAL_S),
      FAKETIME_DONT_FAKE_MONOTONIC: "1",
    };
  }

  /**
   * Offsets a server's clock by `aheadS` seconds, which may be negative, and makes it run at `rate` times
   * normal speed.
   */
  set(name: string, aheadS: number, rate: number): void {
    // Without a rate, the clock would keep its previous one.
    writeFileSync(this.#fileOf(name), `${aheadS < 0 ? "" : "+"}${aheadS} x${rate}`);
  }

  #fileOf(name: string): string {
    return join(this.#directory, `${name}.clock`);
  }
}
