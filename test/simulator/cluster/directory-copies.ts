import type { ServerOptions } from "../../../server/src/options/server-options.ts";
import { startServer } from "../../../server/src/server.ts";
import type { SimulatedDisk } from "../disk/simulated-disk.ts";
import { simulatedStorage } from "../disk/simulated-storage.ts";
import type { Process } from "../world/process.ts";
import type { World } from "../world/world.ts";
import { isDisowned } from "./node-end.ts";
import { loggerOf } from "./server-options.ts";
import type { SimulatedNode } from "./simulated-node.ts";
import { Unexpected } from "./unexpected.ts";

/** What DirectoryCopies needs to start processes. */
export interface DirectoryCopiesParts {
  readonly world: World;
  /** Creates a process with a disk. `ended` is called if the process exits on its own. */
  readonly processOn: (host: string, disk: SimulatedDisk, ended: (error: unknown) => void) => Process;
  /** Returns the options for starting a node on a host. */
  readonly serverOptions: (node: SimulatedNode, host: string) => ServerOptions;
  /** Called with errors that were not caused by an injected fault. */
  readonly failed: (error: unknown) => void;
}

/**
 * Processes that run on copies of data directories, by host. They are not members, so they are not reported
 * to the observer.
 */
export class DirectoryCopies {
  readonly #parts: DirectoryCopiesParts;
  readonly #processes = new Map<string, Process>();

  constructor(parts: DirectoryCopiesParts) {
    this.#parts = parts;
  }

  /**
   * Starts a process on a copy of a node's directory, on a separate host or, if the node is permanently gone,
   * on the node's host. It may exit only because it was rejected. `changed` overrides the node's options.
   */
  boot(node: SimulatedNode, disk: SimulatedDisk, host: string, changed: Partial<ServerOptions> = {}): void {
    const { world, processOn, serverOptions } = this.#parts;
    this.end(host);
    const ended = (error: unknown): void => this.#ended(process, error);
    const process = processOn(host, disk, ended);
    this.#processes.set(host, process);
    world.trace.note(world.nowMs, host, "boots", () => `on a copy of what ${node.name} had`);
    world.runIn(process, () => {
      const options = { ...serverOptions(node, host), ...changed };
      startServer(options, loggerOf(world, process), ended, simulatedStorage).catch(ended);
    });
  }

  /** Whether a process with a copied data directory is running on the host. */
  has(host: string): boolean {
    return this.#processes.has(host);
  }

  end(host: string): void {
    const process = this.#processes.get(host);
    if (process?.alive === true) this.#parts.world.end(process, "exit");
    this.#processes.delete(host);
  }

  endAll(): void {
    for (const host of [...this.#processes.keys()]) this.end(host);
  }

  #ended(process: Process, error: unknown): void {
    const { world, failed } = this.#parts;
    if (!process.alive) return;
    world.trace.note(world.nowMs, process.host, "ends", () => String(error));
    this.end(process.host);
    if (!isDisowned(error)) failed(new Unexpected(process.host, error));
  }
}
