import { randomInt } from "node:crypto";
import { mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { join } from "node:path";
import { connect, type Quorate } from "#sdk";
import { type CliEnd, cli } from "../cli/cli-run.ts";
import { eventually, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";
import { longClientTimeouts } from "./long-timeouts.ts";
import { ServerRun } from "./server-run.ts";

/** The folders that `quorate init` writes for the nodes n1, n2 and so on, and the nodes that run on them. */
export class InitCluster implements AsyncDisposable {
  /** Not in the user's own temporary folder, which may hide its files from other users. */
  readonly dir = realpathSync(mkdtempSync("/tmp/quorate-init-"));
  /** Selects the administrator's context. */
  readonly env = {
    QUORATE_CONTEXTS: this.path("admin", "contexts.json"),
    QUORATE_TIMEOUT: `${WAIT_TIMEOUT_MS}ms`,
  };
  readonly names: readonly string[];
  /** A network of its own keeps the ports next to the peer port free. */
  readonly #network = `127.${randomInt(1, 255)}.${randomInt(255)}`;
  readonly #peerPort: number;
  readonly #servers = new Map<string, ServerRun>();

  private constructor(size: number, peerPort: number) {
    this.names = Array.from({ length: size }, (_, at) => `n${at + 1}`);
    this.#peerPort = peerPort;
  }

  /** Writes the folders, and starts no node. */
  static async write(size = 1): Promise<InitCluster> {
    const peerPort = await unusedPort();
    const cluster = new InitCluster(size, peerPort);
    const nodes = cluster.names.map((name) => `${name}=${cluster.address(name, "peer")}`);
    const { code, stderr } = await cli(["init", ...nodes, "--dir", cluster.dir]);
    if (code !== 0) throw new Error(`init failed: ${stderr}`);
    return cluster;
  }

  /** Also starts the nodes, and waits until they are ready. */
  static async serving(size = 1): Promise<InitCluster> {
    const cluster = await InitCluster.write(size);
    try {
      for (const name of cluster.names) cluster.start(name);
      await cluster.ready();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Waits until every node is ready, which includes that authentication is on. */
  async ready(): Promise<void> {
    for (const name of this.names) {
      const check = () => this.admin("doctor", `https://${this.address(name, "http")}`);
      await eventually(
        async () => / 0 errors|no problems/.test((await check()).stdout),
        `${name} to be ready`,
      );
    }
  }

  /** Connects as the administrator. */
  connect(): Promise<Quorate> {
    const endpoints = this.names.map((name) => this.address(name, "client"));
    return connect(endpoints, {
      ...longClientTimeouts,
      token: readFileSync(this.path("admin", "root-token"), "utf8").trim(),
      tls: { ca: readFileSync(this.path("admin", "ca.crt")) },
    });
  }

  address(name: string, port: "client" | "peer" | "http"): string {
    const offset = { client: -1, peer: 0, http: 1 }[port];
    return `${this.#network}.${name.slice(1)}:${this.#peerPort + offset}`;
  }

  path(...parts: string[]): string {
    return join(this.dir, ...parts);
  }

  /** Starts a node with its folder's configuration, which `flags` override. */
  start(name = "n1", flags: readonly string[] = []): ServerRun {
    const server = new ServerRun(["--config", this.path(name, "quorate.yaml"), ...flags]);
    this.#servers.set(name, server);
    return server;
  }

  /** Starts a node at the addresses of `name`, as if `folder` had been copied to its machine. */
  startFrom(folder: string, name: string): void {
    const listen = (["client", "peer", "http"] as const).map(
      (port) => `--${port}-listen=${this.address(name, port)}`,
    );
    this.#servers.set(name, new ServerRun(["--config", join(folder, "quorate.yaml"), ...listen]));
  }

  async stop(name = "n1"): Promise<void> {
    await this.#servers.get(name)?.end("SIGTERM");
  }

  /** Runs a command with the administrator's context. */
  admin(...args: string[]): Promise<CliEnd> {
    return cli(args, { env: this.env });
  }

  /** Runs a command at the first node, without credentials. */
  anonymous(...args: string[]): Promise<CliEnd> {
    const env = { QUORATE_TLS_CA: this.path("admin", "ca.crt"), QUORATE_TIMEOUT: `${WAIT_TIMEOUT_MS}ms` };
    return cli(args, { endpoints: [this.address("n1", "client")], env });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#servers.values()].map((server) => server.end("SIGKILL")));
    rmSync(this.dir, { recursive: true, force: true });
  }
}
