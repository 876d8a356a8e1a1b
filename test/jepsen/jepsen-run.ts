import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { eventually } from "../cluster/eventually.js";

const JEPSEN = fileURLToPath(new URL("../../jepsen-style/dist/main.js", import.meta.url));

/** What a run writes to results.json, as far as it is looked at here. */
interface Results {
  readonly verdict: string;
  /** By workload and function, how many operations ended how. */
  readonly operations: Readonly<Record<string, Readonly<Record<string, { readonly ok: number }>>>>;
}

/** What is looked at of an event of a history. */
interface HistoryEvent {
  readonly process: number | string;
  readonly type: string;
  readonly f: string;
}

/** One run of the command. */
export class JepsenRun implements AsyncDisposable {
  readonly #out = mkdtempSync(join(tmpdir(), "quorate-jepsen-"));
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  #hasClosed = false;
  #output = "";

  constructor(...args: string[]) {
    this.#child = spawn(process.execPath, [JEPSEN, "run", "--nodes", "3", "--out", this.#out, ...args], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    const collect = (chunk: Buffer): void => {
      this.#output += chunk.toString();
    };
    this.#child.stdout?.on("data", collect);
    this.#child.stderr?.on("data", collect);
    this.#closed = once(this.#child, "close").then(() => {
      this.#hasClosed = true;
    });
  }

  /** Waits until its nodes have bound their ports and found a leader, or until it ended without. */
  async begun(): Promise<void> {
    await eventually(
      () => this.#hasClosed || /^3 nodes ready/m.test(this.#output),
      "the nodes of a run",
      50_000,
    );
  }

  /** Waits until it has ended, and tells how. */
  async end(): Promise<{ code: number | null; output: string }> {
    await this.#closed;
    return { code: this.#child.exitCode, output: this.#output };
  }

  /** What it found. */
  get results(): Results {
    return JSON.parse(readFileSync(join(this.#out, "results.json"), "utf8")) as Results;
  }

  /** What it wrote down of a workload. */
  historyOf(workload: string): HistoryEvent[] {
    const lines = readFileSync(join(this.#out, `${workload}.jsonl`), "utf8")
      .trim()
      .split("\n");
    return lines.map((line) => JSON.parse(line) as HistoryEvent);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // As an operator would stop it: it takes its servers along.
    if (!this.#hasClosed) this.#child.kill("SIGTERM");
    await this.#closed;
    rmSync(this.#out, { recursive: true, force: true });
  }
}
