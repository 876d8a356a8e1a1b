import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { Unavailable } from "@quorate/sdk";
import { takeAlong } from "../processes/children.js";
import type { Workload } from "../workloads/workload.js";
import type { Client, ClientOptions } from "./client.js";
import type { Answer, Order } from "./messages.js";

const MAIN = fileURLToPath(new URL("./clients-main.js", import.meta.url));

/** A child process that runs some of the clients, so that they can be killed and paused. */
export class ClientProcess {
  readonly #child: ChildProcess;
  readonly #gone: Promise<unknown>;
  /** Callbacks waiting for a response, by client. */
  readonly #waiting = new Map<number, (answer: Answer | undefined) => void>();
  #clients = 0;
  #hasEnded = false;
  /**
   * Whether the process is expected to exit. An unexpected exit is a failure of the suite, not of the
   * cluster.
   */
  #mayEnd = false;

  /** `main` is the path of the script that the child process runs. */
  constructor(main = MAIN) {
    this.#child = fork(main, { stdio: ["ignore", "inherit", "inherit", "ipc"] });
    takeAlong(this.#child);
    this.#child.on("message", (answer: Answer) => this.#answered(answer.client, answer));
    this.#gone = once(this.#child, "exit").then(() => {
      this.#hasEnded = true;
      for (const client of this.#waiting.keys()) this.#answered(client, undefined);
    });
  }

  /** Whether the process has ended. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Opens a client with a session in the process. Rejects with the SDK's error when that takes too long. */
  async open(workload: Workload, options: ClientOptions): Promise<Client> {
    const client = ++this.#clients;
    const answer = await this.#ask({
      client,
      kind: "open",
      workload: workload.module ?? workload.name,
      options,
    });
    if (answer?.kind !== "opened") {
      throw new Unavailable(answer?.kind === "refused" ? answer.reason : "the client's process exited");
    }
    let isOver = false;
    const hasEnded = (): boolean => this.#hasEnded;
    return {
      get isOver() {
        return isOver || hasEnded();
      },
      perform: async (invoke) => {
        const performed = await this.#ask({ client, kind: "perform", invoke });
        if (performed?.kind !== "performed") return { type: "info", error: "the client was killed" };
        isOver = performed.isOver;
        return performed.completion;
      },
      close: async () => {
        await this.#ask({ client, kind: "close" });
      },
    };
  }

  /** Kills the process to simulate a crash. */
  kill(): void {
    this.#mayEnd = true;
    this.#child.kill("SIGKILL");
  }

  /** Suspends the process without notifying it. */
  pause(): void {
    this.#child.kill("SIGSTOP");
  }

  /** Resumes the process. */
  resume(): void {
    this.#child.kill("SIGCONT");
  }

  /** Ends the process, once its clients are closed. */
  async end(): Promise<void> {
    this.#mayEnd = true;
    if (this.#child.connected) this.#child.disconnect();
    await this.#gone;
  }

  /**
   * Sends a request to the child process and resolves with its response, or with undefined if the process was
   * killed. Rejects if it exited unexpectedly.
   */
  async #ask(order: Order): Promise<Answer | undefined> {
    const answer = this.#hasEnded
      ? undefined
      : await new Promise<Answer | undefined>((resolve) => {
          this.#waiting.set(order.client, resolve);
          // Errors are ignored: the exit event reports a process that is gone.
          this.#child.send(order, () => undefined);
        });
    if (answer === undefined && !this.#mayEnd) {
      const { signalCode, exitCode } = this.#child;
      throw new Error(`the suite's clients failed: their process exited with ${signalCode ?? exitCode}`);
    }
    return answer;
  }

  #answered(client: number, answer: Answer | undefined): void {
    const told = this.#waiting.get(client);
    this.#waiting.delete(client);
    told?.(answer);
  }
}
