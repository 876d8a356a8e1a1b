import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root } from "../../cli/cli-run.ts";
import { TestProcess } from "../../test-process.ts";
import { run } from "../storage/programs.ts";
import { type Plan, WARM_UP_WINDOWS } from "./plan.ts";
import { type Profile, parseCodeMap, parseProfile } from "./profile.ts";

const CALLGRIND = [
  ...["valgrind", "--quiet", "--tool=callgrind", "--vgdb=no", "--instr-atstart=no"],
  ...["--separate-threads=yes", "--collect-systime=yes", "--callgrind-out-file=profile"],
  ...["--dump-instr=yes", "--dump-line=no", "--compress-strings=no", "--compress-pos=no"],
];

const V8_FLAGS = [
  // Every run compiles the same functions at the same points.
  ...["--single-threaded", "--random-seed=1", "--hash-seed=1"],
  // Functions are optimized sooner, which shortens the warm-up.
  ...["--no-maglev", "--invocation-count-for-turbofan=500"],
  // No garbage collection falls into a window.
  ...["--min-semi-space-size=128", "--max-semi-space-size=128", "--initial-old-space-size=1024"],
  ...["--expose-gc", "--no-incremental-marking", "--no-minor-gc-task", "--no-allocation-site-pretenuring"],
  // The profile can name every function.
  ...["--perf-basic-prof", "--no-short-builtin-calls"],
];

const library = (name: string): string => join(tmpdir(), `${name}.node`);

/**
 * Compiles the libraries that a counted process loads.
 * @throws Error with advice if a tool is missing.
 */
export async function compileLibraries(): Promise<void> {
  try {
    await run(["valgrind", "--version"]);
    for (const name of ["lockstep", "callgrind"]) {
      const source = join(root, "test/bench/count", `${name}.c`);
      await run(["cc", "-O1", "-shared", "-fPIC", "-ftls-model=initial-exec", "-o", library(name), source]);
    }
  } catch (cause) {
    const advice = "apt-get install valgrind gcc libc6-dev";
    throw new Error(`counting needs Linux, valgrind and a C compiler (${advice}): ${cause}`, { cause });
  }
}

/** The processes of a count, in the order in which they run. */
export const ring = ["leader", "follower", "other-follower", "client"] as const;

/** A Node.js process in the ring of `lockstep.c`. It runs under callgrind if the plan has its role. */
export class CountedProcess implements AsyncDisposable {
  /** Resolves when the process exits with 0. Otherwise it rejects with the end of its output. */
  readonly ended: Promise<void>;
  readonly #process: TestProcess;
  readonly #dir: string;

  constructor(name: (typeof ring)[number], args: readonly string[], ringDir: string, plan: Plan) {
    this.#dir = join(ringDir, name);
    mkdirSync(this.#dir);
    const env = {
      ...process.env,
      UV_USE_IO_URING: "0",
      LD_PRELOAD: library("lockstep"),
      LOCKSTEP_FILE: join(ringDir, "ring"),
      LOCKSTEP_POSITION: String(ring.indexOf(name)),
      COUNT_ADDON: library("callgrind"),
      COUNT_WARM_UP_WINDOWS: String(WARM_UP_WINDOWS * plan.calls.length),
    };
    const tool = plan.roles.some((role) => role === name) ? CALLGRIND : [];
    const node = [process.execPath, ...V8_FLAGS, "--import", import.meta.resolve("./meter.ts")];
    const logFile = join(this.#dir, "log");
    this.#process = new TestProcess([...tool, ...node, ...args], { cwd: this.#dir, env, logFile });
    this.ended = this.#process.ended.then(({ code, signal }) => {
      if (code !== 0)
        throw new Error(`the ${name} ended with ${code ?? signal}:\n${this.#process.output.slice(-2_000)}`);
    });
    process.on("exit", () => rmSync(this.#codeMap, { force: true }));
  }

  get pid(): number {
    return this.#process.pid;
  }

  /** Returns what the main thread did in a window. The first after the warm-up is 1. */
  window(number: number): Profile & { readonly bytes: number } {
    const nameAt = parseCodeMap(readFileSync(this.#codeMap, "utf8"));
    const profile = parseProfile(this.#read(`profile.${number}-01`), nameAt);
    return { ...profile, bytes: Number(this.#read(`bytes.${number}`)) };
  }

  /** V8 ignores TMPDIR for this file. */
  get #codeMap(): string {
    return `/tmp/perf-${this.#process.pid}.map`;
  }

  #read(file: string): string {
    return readFileSync(join(this.#dir, file), "utf8");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#process.signal("SIGKILL");
    await Promise.allSettled([this.ended]);
  }
}
