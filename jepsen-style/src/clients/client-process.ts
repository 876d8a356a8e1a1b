import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { killOnExit } from "#common/launcher/kill-on-exit";
import { programFile } from "#common/package-files";
import { Unavailable } from "#sdk";
import type { Workload } from "../workloads/workload.ts";
import type { Client, ClientOptions } from "./client.ts";
import type { ChildRequest, ChildResponse } from "./messages.ts";

const MAIN = programFile("checker/clients-main");

/** A child process that runs some of the clients, so that they can be killed and paused. */
export class ClientProcess {
  readonly #child: ChildProcess;
  readonly #gone: Promise<unknown>;
  /** Callbacks waiting for a response, by client. */
  readonly #waiting = new Map<number, (response: ChildResponse | undefined) => void>();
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
    killOnExit(this.#child);
    this.#child.on("message", (response: ChildResponse) => this.#received(response.client, response));
    this.#gone = once(this.#child, "exit").then(() => {
      this.#hasEnded = true;
      for (const client of this.#waiting.keys()) this.#received(client, undefined);
    });
  }

  /** Whether the process has ended. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Opens a client with a session in the process. Rejects with the SDK's error when that takes too long. */
  async open(workload: Workload, options: ClientOptions): Promise<Client> {
    const client = ++this.#clients;
    const response = await this.#send({
      client,
      kind: "open",
      workload: workload.module ?? workload.name,
      options,
    });
    if (response?.kind !== "opened") {
      throw new Unavailable(response?.kind === "refused" ? response.reason : "the client's process exited");
    }
    let isOver = false;
    const hasEnded = (): boolean => this.#hasEnded;
    return {
      get isOver() {
        return isOver || hasEnded();
      },
      perform: async (invoke) => {
        const performed = await this.#send({ client, kind: "perform", invoke });
        if (performed?.kind !== "performed") return { type: "info", error: "the client was killed" };
        isOver = performed.isOver;
        return performed.completion;
      },
      close: async () => {
        await this.#send({ client, kind: "close" });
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
  async #send(request: ChildRequest): Promise<ChildResponse | undefined> {
    const response = this.#hasEnded
      ? undefined
      : await new Promise<ChildResponse | undefined>((resolve) => {
          this.#waiting.set(request.client, resolve);
          // Errors are ignored: the exit event reports a process that is gone.
          this.#child.send(request, () => undefined);
        });
    if (response === undefined && !this.#mayEnd) {
      const { signalCode, exitCode } = this.#child;
      throw new Error(`the suite's clients failed: their process exited with ${signalCode ?? exitCode}`);
    }
    return response;
  }

  #received(client: number, response: ChildResponse | undefined): void {
    const notify = this.#waiting.get(client);
    this.#waiting.delete(client);
    notify?.(response);
  }
}
