import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { eventually } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";

const JEPSEN = fileURLToPath(new URL("../../dist/checker/main.js", import.meta.url));

/** The fields of results.json that the tests use. */
interface Results {
  readonly verdict: string;
  /** Outcome counts, by workload and function. */
  readonly operations: Readonly<Record<string, Readonly<Record<string, { readonly ok: number }>>>>;
}

/** The fields of a history event that the tests use. */
interface HistoryEvent {
  readonly process: number | string;
  readonly type: string;
  readonly f: string;
}

/** One run of the `quorate-jepsen` command. */
export class JepsenRun implements AsyncDisposable {
  readonly #out = mkdtempSync(join(tmpdir(), "quorate-jepsen-"));
  readonly #process: TestProcess;

  constructor(...args: string[]) {
    this.#process = new TestProcess([
      process.execPath,
      JEPSEN,
      "run",
      "--nodes",
      "3",
      "--out",
      this.#out,
      ...args,
    ]);
  }

  /** Waits until the run's nodes are ready. Throws with the run's output on early exit or timeout. */
  async begun(timeoutMs = 50_000): Promise<void> {
    const isReady = (): boolean => /^3 nodes ready/m.test(this.#process.output);
    await eventually(() => this.#process.hasEnded || isReady(), "the nodes of a run", timeoutMs).catch(() => {
      throw this.#failure(`the nodes were not ready within ${timeoutMs} ms`);
    });
    if (!isReady()) throw this.#failure("the run ended before its nodes were ready");
  }

  /** Waits for the run to exit, and returns its exit code and output. */
  async end(): Promise<{ code: number | null; output: string }> {
    const { code } = await this.#process.ended;
    return { code, output: this.#process.output };
  }

  /** The contents of results.json. */
  get results(): Results {
    return JSON.parse(this.#read("results.json")) as Results;
  }

  /** The recorded history of a workload. */
  historyOf(workload: string): HistoryEvent[] {
    const lines = this.#read(`${workload}.jsonl`).trim().split("\n");
    return lines.map((line) => JSON.parse(line) as HistoryEvent);
  }

  #read(file: string): string {
    const path = join(this.#out, file);
    if (!existsSync(path)) throw this.#failure(`the run wrote no ${file}`);
    return readFileSync(path, "utf8");
  }

  #failure(problem: string): Error {
    const status = this.#process.child.exitCode ?? this.#process.child.signalCode ?? "still running";
    return new Error(`${problem} (exit status: ${status}). Its output:\n${this.#process.output}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // SIGTERM lets the run stop its servers too.
    await this.#process.end("SIGTERM");
    rmSync(this.#out, { recursive: true, force: true });
  }
}
