import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The kernel's default period of a CPU quota, in microseconds. Kubernetes uses it too. */
const PERIOD_US = 100_000;
const [ROOT, QUOTA_FILE] = existsSync("/sys/fs/cgroup/cpu/cpu.cfs_quota_us")
  ? ["/sys/fs/cgroup/cpu", "cpu.cfs_quota_us"]
  : ["/sys/fs/cgroup", "cpu.max"];

/** A cgroup that limits the CPU time of one node, until it is disposed of or this process exits. */
export class CpuLimit implements Disposable {
  readonly #group: string;

  /** @throws Error if the cgroup cannot be created. */
  constructor(name: string, cores: number) {
    this.#group = join(ROOT, `quorate-bench-${randomUUID()}-${name}`);
    try {
      mkdirSync(this.#group);
      writeFileSync(join(this.#group, QUOTA_FILE), String(Math.round(cores * PERIOD_US)), { flag: "r+" });
    } catch (cause) {
      if (existsSync(this.#group)) rmdirSync(this.#group);
      throw new Error(
        `--node-cores needs root and a writable CPU controller in ${ROOT}: run as root, or omit it (${cause})`,
      );
    }
    process.on("exit", this[Symbol.dispose]);
  }

  add(pid: number): void {
    writeFileSync(join(this.#group, "cgroup.procs"), String(pid));
  }

  readonly [Symbol.dispose] = (): void => {
    process.off("exit", this[Symbol.dispose]);
    try {
      // Only an empty group can be removed.
      for (const pid of readFileSync(join(this.#group, "cgroup.procs"), "utf8").match(/\d+/g) ?? [])
        writeFileSync(join(ROOT, "cgroup.procs"), pid);
      rmdirSync(this.#group);
    } catch (error) {
      process.stderr.write(`could not remove ${this.#group}: ${error}\n`);
    }
  };
}
