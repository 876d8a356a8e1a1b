import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { LocalNode } from "./local-node.ts";

const DATABASES = ["state.db", "state.db-wal", "state.db-shm", "incoming.db", "outgoing.db"] as const;
type File = (typeof DATABASES)[number] | "backup.db" | "log";
type Fault = "sync-hangs" | "write-hangs" | "unreadable" | "full" | "volatile";

/** Injects faults into the system calls of a real server, including SQLite's. Linux only. */
export class FaultyDisk {
  readonly #data: string;
  readonly #control: string;

  /**
   * Compiles the fault-injection library into a folder, and returns the environment variables that make
   * servers load it.
   */
  static environment(folder: string): NodeJS.ProcessEnv {
    const library = join(folder, "faulty-disk.so");
    execFileSync("cc", ["-shared", "-fPIC", "-o", library, join(import.meta.dirname, "faulty-disk.c")]);
    return { LD_PRELOAD: library, UV_USE_IO_URING: "0" };
  }

  constructor({ dataDir }: LocalNode) {
    this.#data = dataDir;
    this.#control = `${dataDir}.faults`;
    mkdirSync(this.#control, { recursive: true });
  }

  /** Injects a fault and returns a function that clears it. */
  inject(fault: Fault, ...files: readonly File[]): () => void {
    const flags = files.map((file) => join(this.#control, `${file}.${fault}`));
    for (const flag of flags) writeFileSync(flag, "");
    return () => {
      for (const flag of flags) rmSync(flag);
    };
  }

  /** Begins to record what is synced. The node must have been shut down. */
  trackSyncs(): void {
    copyFileSync(join(this.#data, "state.db"), join(this.#control, "state.db.synced"));
    this.inject("volatile", ...DATABASES);
  }

  /** Discards a killed node's unsynced database writes. All truncations of its log are kept. */
  losePower(): void {
    for (const name of DATABASES) {
      const [file, synced] = [join(this.#data, name), join(this.#control, `${name}.synced`)];
      if (existsSync(synced)) copyFileSync(synced, file);
      else if (existsSync(file)) writeFileSync(file, "");
    }
  }
}
