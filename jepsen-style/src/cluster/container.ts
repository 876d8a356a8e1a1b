import type { ChildProcess } from "node:child_process";
import { setTimeout as sleep } from "node:timers/promises";
import type { ContainerEngine } from "./container-engine.ts";

/** How long to retry a command, in milliseconds. Commands fail while a container is starting. */
const WAIT_TIMEOUT_MS = 20_000;

/** Pause between two tries, in milliseconds. */
const RETRY_PAUSE_MS = 100;

/** A network that a node can be cut off from, with the node's address there. */
export interface Attachment {
  readonly network: string;
  readonly address: string;
}

/** The container of a node, across restarts of its server. Its commands run one at a time. */
export class Container {
  readonly #engine: ContainerEngine;
  readonly #name: string;
  readonly #attachment: Attachment;
  #lastAction: Promise<void> = Promise.resolve();
  #isPaused = false;
  /** The number of active faults that disconnect this container. */
  #cuts = 0;
  #isDisconnected = false;

  constructor(engine: ContainerEngine, name: string, attachment: Attachment) {
    this.#engine = engine;
    this.#name = name;
    this.#attachment = attachment;
  }

  /** The command that starts the server, forwards its output, and exits when it does. */
  get startCommand(): [program: string, ...args: string[]] {
    // Do not forward signals: the suite handles Ctrl-C, and stops the containers gracefully.
    return this.#engine.commandOf("start", "--attach", "--sig-proxy=false", this.#name);
  }

  /**
   * Sends a signal to the server, unless it has exited. `waiting` is the process that runs {@link
   * startCommand}, which exits with the server.
   */
  signal(signal: NodeJS.Signals, waiting: ChildProcess): Promise<void> {
    return this.#enqueue(async () => {
      switch (signal) {
        case "SIGSTOP":
          this.#isPaused = await this.#runCommand(waiting, "pause");
          break;
        case "SIGCONT":
          await this.#resume(waiting);
          break;
        default:
          // On some kernels not even SIGKILL works on a paused container.
          await this.#resume(waiting);
          await this.#runCommand(waiting, "kill", "--signal", signal);
      }
    });
  }

  /** Takes the node off the network of its peers, until {@link connect}. */
  disconnect(): Promise<void> {
    this.#cuts += 1;
    return this.#enqueue(() => this.#attach());
  }

  /** Undoes one call of {@link disconnect}. */
  connect(): Promise<void> {
    this.#cuts -= 1;
    return this.#enqueue(() => this.#attach());
  }

  async #resume(waiting: ChildProcess): Promise<void> {
    if (!this.#isPaused) return;
    await this.#runCommand(waiting, "unpause");
    this.#isPaused = false;
    await this.#attach();
  }

  /**
   * Connects or disconnects the container according to the active faults. For a paused container this is
   * deferred until it resumes, because podman would silently ignore the command.
   */
  async #attach(): Promise<void> {
    const isCut = this.#cuts > 0;
    if (this.#isPaused || this.#isDisconnected === isCut) return;
    const { network, address } = this.#attachment;
    if (isCut) await this.#engine.run("network", "disconnect", network, this.#name);
    else await this.#engine.run("network", "connect", "--ip", address, network, this.#name);
    this.#isDisconnected = isCut;
  }

  /** Runs a command on the container, with retries. Resolves to false if the container has ended. */
  async #runCommand(waiting: ChildProcess, ...command: readonly string[]): Promise<boolean> {
    const deadline = performance.now() + WAIT_TIMEOUT_MS;
    for (;;) {
      if (waiting.exitCode !== null || waiting.signalCode !== null) return false;
      try {
        await this.#engine.run(...command, this.#name);
        return true;
      } catch (error) {
        if (performance.now() > deadline) throw error;
        await sleep(RETRY_PAUSE_MS);
      }
    }
  }

  #enqueue(action: () => Promise<void>): Promise<void> {
    const done = this.#lastAction.then(action);
    // The error goes to the caller, and must not block the next queued action.
    this.#lastAction = done.catch(() => undefined);
    return done;
  }
}
