import { randomInt } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type CliEnd, cli } from "../cli/cli-run.js";
import { WAIT_TIMEOUT_MS } from "../eventually.js";
import { freePorts } from "./free-ports.js";
import { ServerRun } from "./server-run.js";

/** The folders that `quorate init` writes for the nodes n1, n2 and so on, and the nodes that run on them. */
export class InitCluster implements AsyncDisposable {
  readonly dir = mkdtempSync(join(tmpdir(), "quorate-init-"));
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
    const [peerPort = 0] = await freePorts(1);
    const cluster = new InitCluster(size, peerPort);
    const nodes = cluster.names.map((name) => `${name}=${cluster.address(name, "peer")}`);
    const { code, stderr } = await cli(["init", ...nodes, "--dir", cluster.dir]);
    if (code !== 0) throw new Error(`init failed: ${stderr}`);
    return cluster;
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

  async stop(name = "n1"): Promise<void> {
    await this.#servers.get(name)?.end("SIGTERM");
  }

  /** Runs a command with the administrator's context. */
  admin(...args: string[]): Promise<CliEnd> {
    const contexts = this.path("admin", "contexts.json");
    return cli(args, { env: { QUORATE_CONTEXTS: contexts, QUORATE_TIMEOUT: `${WAIT_TIMEOUT_MS}ms` } });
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
