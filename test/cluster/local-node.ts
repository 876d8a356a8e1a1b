import { appendFileSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { NodePorts } from "#common/launcher/node-ports";
import { ServerRun } from "./server-run.ts";

/** One node of a local cluster: its addresses and files, and its current process. */
export class LocalNode {
  readonly name: string;
  readonly ports: NodePorts;
  readonly dataDir: string;
  /** Whether it joins an existing cluster instead of being an initial member. */
  readonly joins: boolean;
  /** Why the process exited unexpectedly; undefined if it has not. */
  crash: string | undefined;
  readonly #logFile: string;
  #run: ServerRun | undefined;
  /** Processes that the test stopped deliberately. Any other exit is a crash. */
  readonly #ended = new WeakSet<ServerRun>();

  constructor(dir: string, name: string, ports: NodePorts, joins: boolean) {
    this.name = name;
    this.ports = ports;
    this.dataDir = join(dir, name);
    this.#logFile = join(dir, `${name}.log`);
    this.joins = joins;
  }

  get clientPort(): number {
    return this.ports.client;
  }

  get peerPort(): number {
    return this.ports.peer;
  }

  get httpPort(): number {
    return this.ports.http;
  }

  /** The port of etcd's API, if the cluster serves it. */
  get etcdPort(): number {
    return this.ports.etcd;
  }

  get isRunning(): boolean {
    return this.pid !== undefined;
  }

  /** The node's PID, or undefined if it is not running. */
  get pid(): number | undefined {
    return this.#run?.pid;
  }

  /** The node's JSON-lines log, across all restarts. */
  get log(): string {
    return readFileSync(this.#logFile, "utf8");
  }

  /** Starts the node with the given server executable. It must not be running. */
  start(
    program: string,
    flags: readonly string[],
    env: NodeJS.ProcessEnv | undefined,
    detached = false,
  ): void {
    if (this.isRunning) throw new Error(`${this.name} runs already`);
    mkdirSync(this.dataDir, { recursive: true });
    const onStderr = (text: string): void => appendFileSync(this.#logFile, text);
    onStderr("");
    // A backup would run at a moment that no test chooses. A flag overrides this.
    const allEnv = { QUORATE_BACKUP_DIR: "null", ...process.env, ...env };
    const run = new ServerRun(flags, { program, env: allEnv, detached, onStderr });
    this.#run = run;
    void run.ended.then(({ code, signal, error }) => {
      if (this.#ended.has(run)) return;
      this.crash = `${this.name} ended by itself with ${error ?? code ?? signal}; the end of its log:\n${this.log.slice(-2_000)}`;
    });
  }

  /** Sends a signal to the node if it is running. */
  signal(signal: NodeJS.Signals): void {
    this.#run?.signal(signal);
  }

  /** Stops the node with a signal, if it is running, and returns its exit code. */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    const gone = this.waitForEnd();
    this.signal(signal);
    return await gone;
  }

  /** Waits for an expected exit, and returns the exit code. */
  async waitForEnd(): Promise<number | null> {
    const run = this.#run;
    if (run?.pid === undefined) return null;
    this.#ended.add(run);
    return (await run.ended).code;
  }
}
