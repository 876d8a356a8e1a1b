import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createWriteStream, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

/** The server's executable, run as an operator would. */
export const SERVER = fileURLToPath(import.meta.resolve("@quorate/server/main"));

/** Preloaded into a server that must not outlive the process that started it. */
export const FOLLOW_PARENT = new URL(
  /\/dist\//.test(import.meta.url)
    ? "../../../cli/dist/commands/dev/follow-parent.js"
    : "../../cli/dist/commands/dev/follow-parent.js",
  import.meta.url,
).href;

/** One node of a local cluster: its addresses and files, and its current process. */
export class LocalNode {
  readonly name: string;
  readonly clientPort: number;
  peerPort: number;
  /** The peer port of its first start, which the flags of the initial members keep naming. */
  readonly firstPeerPort: number;
  readonly httpPort: number;
  /** Of etcd's API, if the cluster serves it. */
  readonly etcdPort: number;
  readonly dataDir: string;
  /** Whether it joins an existing cluster instead of being an initial member. */
  readonly joins: boolean;
  process: ChildProcess | undefined;
  /** Why it ended unexpectedly. */
  crash: string | undefined;
  readonly #logFile: string;
  /** Resolves once the log file has the whole output of the last process. */
  #logged: Promise<unknown> = Promise.resolve();
  /** Processes that were told to end: any other end is a crash. */
  readonly #ended = new WeakSet<ChildProcess>();

  /** `ports` are the client, peer, HTTP and etcd ports. */
  constructor(dir: string, name: string, ports: readonly number[], joins: boolean) {
    const [clientPort = 0, peerPort = 0, httpPort = 0, etcdPort = 0] = ports;
    this.name = name;
    this.clientPort = clientPort;
    this.peerPort = peerPort;
    this.firstPeerPort = peerPort;
    this.httpPort = httpPort;
    this.etcdPort = etcdPort;
    this.dataDir = join(dir, name);
    this.#logFile = join(dir, `${name}.log`);
    this.joins = joins;
  }

  get isRunning(): boolean {
    return this.process !== undefined;
  }

  /** Its log, over all its runs, in JSON lines. */
  get log(): string {
    return readFileSync(this.#logFile, "utf8");
  }

  /** Starts it from a server program. It must not be running. */
  start(program: string, flags: readonly string[], env: NodeJS.ProcessEnv | undefined): void {
    if (this.process !== undefined) throw new Error(`${this.name} runs already`);
    mkdirSync(this.dataDir, { recursive: true });
    const child = spawn(process.execPath, ["--import", FOLLOW_PARENT, program, ...flags], {
      // Its stdin is a pipe from this process, which closes however this process ends: the node must not
      // outlive it.
      stdio: ["pipe", "ignore", "pipe"],
      env: { ...process.env, ...env },
    });
    const log = createWriteStream(this.#logFile, { flags: "a" });
    this.#logged = once(log, "close");
    child.stderr?.pipe(log);
    this.process = child;
    child.on("exit", (code, signal) => {
      this.process = undefined;
      if (this.#ended.has(child)) return;
      this.crash = `${this.name} ended by itself with ${code ?? signal}; the end of its log:\n${this.log.slice(-2_000)}`;
    });
  }

  /** Sends it a signal, if it is running. */
  signal(signal: NodeJS.Signals): void {
    this.process?.kill(signal);
  }

  /** Ends it with a signal, if it is running, and returns its exit code. */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    const gone = this.waitForEnd();
    this.signal(signal);
    return await gone;
  }

  /** Waits until it ends, as expected, and returns its exit code. */
  async waitForEnd(): Promise<number | null> {
    const child = this.process;
    if (child === undefined) return null;
    this.#ended.add(child);
    const [code] = (await once(child, "exit")) as [number | null];
    await this.#logged;
    return code;
  }
}
