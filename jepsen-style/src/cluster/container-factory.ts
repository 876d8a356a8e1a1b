import { randomBytes, randomInt } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { NodePorts } from "#common/launcher/node-ports";
import { Container } from "./container.ts";
import type { ContainerEngine } from "./container-engine.ts";
import { KEPT_FLAGS } from "./server-factory.ts";
import { ServerProcess } from "./server-process.ts";

/** The label of everything that the suite creates, so that leftovers can be found if it is killed. */
const LABEL = "quorate-jepsen";

/**
 * The number of /20 subnets in 198.18.0.0/15. That range is reserved for network tests, so it contains no
 * real hosts.
 */
const SUBNETS = 32;
/** The host number of the first node in a subnet. The engine uses some of the lower addresses. */
const FIRST_HOST = 10;
/**
 * Number of cleanup passes at process exit. One is not enough, because a command in progress may still create
 * or change a container.
 */
const CLEANUP_PASSES = 3;
/** Maximum attempts to find an unused subnet. */
const ATTEMPTS_MAX = 5;

function addressIn(subnet: number, host: number): string {
  const number = subnet * 4_096 + host;
  return `198.${18 + (number >> 16)}.${(number >> 8) & 255}.${number & 255}`;
}

/** How to create containers. */
export interface ContainerOptions {
  readonly engine: ContainerEngine;
  readonly image: string;
  /** Additional `docker create` options for every container, such as `--memory=512m`. */
  readonly createOptions: readonly string[];
}

/** Settings shared by all containers of a cluster. */
export interface ContainerFactoryOptions extends ContainerOptions {
  /** Directory for data and logs. */
  readonly directory: string;
  /** The name of a bug to inject into the servers through QUORATE_UNSAFE_TEST. */
  readonly unsafeTest: string | undefined;
}

/** Creates and removes a cluster's containers, volumes and network. */
export class ContainerFactory {
  readonly #options: ContainerFactoryOptions;
  /** The network's name, the prefix of container names, and the label's value. */
  readonly #id = `${LABEL}-${randomBytes(4).toString("hex")}`;
  readonly #containers = new Map<string, Container>();
  readonly #addresses = new Map<string, string>();
  /** The index of its network among the {@link SUBNETS}. */
  #subnet = 0;
  readonly #removeAtExit = (): void => this.#removeAtOnce();

  private constructor(options: ContainerFactoryOptions) {
    this.#options = options;
  }

  /** Creates the network. */
  static async open(options: ContainerFactoryOptions): Promise<ContainerFactory> {
    const factory = new ContainerFactory(options);
    process.on("exit", factory.#removeAtExit);
    try {
      await factory.#tryImage();
      await factory.#createNetwork();
    } catch (error) {
      process.off("exit", factory.#removeAtExit);
      throw error;
    }
    return factory;
  }

  /**
   * Checks that a container can start. Rejects if the image is wrong, or if the engine or the OS rejects the
   * options.
   */
  async #tryImage(): Promise<void> {
    const { engine, image, createOptions } = this.#options;
    const flags = ["--rm", "--label", `${LABEL}=${this.#id}`, ...createOptions];
    await engine.run("run", ...flags, image, "server", "--version");
  }

  async #createNetwork(): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      this.#subnet = randomInt(SUBNETS);
      const flags = ["--subnet", `${addressIn(this.#subnet, 0)}/20`, "--label", `${LABEL}=${this.#id}`];
      try {
        // The network must be internal. Otherwise podman would also route client traffic through it, and
        // disconnecting a node would cut off its clients.
        await this.#options.engine.run("network", "create", "--internal", ...flags, this.#id);
        return;
      } catch (error) {
        // Another run may be using that subnet.
        if (attempt === ATTEMPTS_MAX) throw error;
      }
    }
  }

  /**
   * Returns the node's peer IP address, which is stable across restarts. Host names are avoided because DNS
   * may be slow to update.
   */
  addressOf(name: string): string {
    const known = this.#addresses.get(name);
    if (known !== undefined) return known;
    const address = addressIn(this.#subnet, FIRST_HOST + this.#addresses.size);
    this.#addresses.set(name, address);
    return address;
  }

  /**
   * Creates a server in its own container, reachable at these ports, with these flags in addition to the
   * common ones.
   */
  async make(name: string, ports: NodePorts, flags: readonly string[]): Promise<ServerProcess> {
    const { engine, image, createOptions, unsafeTest, directory } = this.#options;
    const containerName = this.#nameOf(name);
    await engine.run(
      "create",
      ...["--name", containerName, "--label", `${LABEL}=${this.#id}`],
      // The default network is for clients only.
      ...["--network", "bridge"],
      ...["--publish", `127.0.0.1:${ports.client}:7400`, "--publish", `127.0.0.1:${ports.http}:7402`],
      ...(unsafeTest === undefined ? [] : ["--env", `QUORATE_UNSAFE_TEST=${unsafeTest}`]),
      ...createOptions,
      ...[image, "server", "--name", name, "--client-advertise", `127.0.0.1:${ports.client}`],
      ...[...KEPT_FLAGS, ...flags],
    );
    const address = this.addressOf(name);
    await engine.run("network", "connect", "--ip", address, this.#id, containerName);
    const container = new Container(engine, containerName, { network: this.#id, address });
    this.#containers.set(name, container);
    return new ServerProcess({
      name,
      command: container.startCommand,
      env: {},
      logPath: join(directory, "logs", `${name}.log`),
      leftoversOf: () => [],
      signal: (signal, waiting) => container.signal(signal, waiting),
    });
  }

  /** Returns the container of the named node. */
  container(name: string): Container {
    const container = this.#containers.get(name);
    if (container === undefined) throw new Error(`no node ${name}`);
    return container;
  }

  /** Copies the data of a stopped node to the directory of the run. */
  async keepData(name: string): Promise<void> {
    const target = join(this.#options.directory, "data", name);
    mkdirSync(target, { recursive: true });
    await this.#options.engine.run("cp", `${this.#nameOf(name)}:/data/.`, target);
  }

  /** Removes everything that belongs to this cluster. */
  async removeAll(): Promise<void> {
    const { engine } = this.#options;
    const containers = await engine.run(...this.#listCommand);
    if (containers !== "") await engine.run("rm", "--force", "--volumes", ...containers.split("\n"));
    await engine.run("network", "rm", this.#id);
    process.off("exit", this.#removeAtExit);
  }

  /** Synchronous cleanup for when this process exits early, as after a second signal. */
  #removeAtOnce(): void {
    const { engine } = this.#options;
    for (let look = 0; look < CLEANUP_PASSES; look++) {
      const containers = engine.runSync(...this.#listCommand).stdout.trim();
      if (containers !== "") engine.runSync("rm", "--force", "--volumes", ...containers.split("\n"));
    }
    engine.runSync("network", "rm", this.#id);
  }

  get #listCommand(): string[] {
    return ["ps", "--all", "--quiet", "--filter", `label=${LABEL}=${this.#id}`];
  }

  #nameOf(node: string): string {
    return `${this.#id}-${node}`;
  }
}
