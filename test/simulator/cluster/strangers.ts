import { startServer } from "../../../server/src/server.ts";
import { SimulatedDisk } from "../disk/simulated-disk.ts";
import { simulatedStorage } from "../disk/simulated-storage.ts";
import { InvariantViolated } from "../invariants/violation.ts";
import { TWIN_PREFIX } from "../network/names.ts";
import type { Process } from "../world/process.ts";
import type { Random } from "../world/random.ts";
import type { DirectoryCopiesParts } from "./directory-copies.ts";
import { nodeOf } from "./leader-contact-check.ts";
import { loggerOf } from "./server-options.ts";
import { DATA_ROOT, type SimulatedNode } from "./simulated-node.ts";

interface Stranger {
  /** The member whose name and options this server copies. */
  readonly model: SimulatedNode;
  readonly disk: SimulatedDisk;
  process?: Process;
}

/**
 * Servers that could be mistaken for members. "Twins" form a second cluster with the same names and token,
 * and so the same IDs. A "namesake" is an empty node with a member's options at another address. Neither is
 * reported to the observer.
 *
 * Invariants: no other node ever stops one of these servers (ID), and no namesake becomes a member (REPLACE).
 */
export class Strangers {
  readonly #parts: DirectoryCopiesParts;
  readonly #random: Random;
  readonly #hosts = new Map<string, Stranger>();

  constructor(parts: DirectoryCopiesParts, random: Random) {
    this.#parts = parts;
    this.#random = random;
  }

  /** The hosts of the second cluster, which has the same member names and IDs. */
  get twins(): string[] {
    return [...this.#hosts.keys()].filter((host) => host.startsWith(TWIN_PREFIX));
  }

  /** Whether every node of the second cluster has joined it. */
  get areTwinsFormed(): boolean {
    return this.twins.every((host) => {
      const process = this.#hosts.get(host)?.process;
      return process !== undefined && nodeOf(process) !== undefined;
    });
  }

  addTwin(model: SimulatedNode): void {
    this.#add(TWIN_PREFIX + model.name, model);
  }

  /** Adds an empty node with the same name and options as `model`, and returns its host. */
  addNamesake(model: SimulatedNode): string {
    const host = `namesake-${this.#hosts.size}`;
    this.#add(host, model);
    return host;
  }

  restart(host: string, { losesVolume }: { readonly losesVolume: boolean }): void {
    const stranger = this.#hosts.get(host);
    if (stranger === undefined) return;
    this.kill(host);
    if (losesVolume) stranger.disk.wipe();
    this.#boot(host, stranger);
  }

  kill(host: string): void {
    const { process, disk } = this.#hosts.get(host) ?? {};
    if (process?.alive !== true) return;
    this.#parts.world.end(process, "exit");
    disk?.crash({ power: false });
  }

  #add(host: string, model: SimulatedNode): void {
    this.#hosts.set(host, { model, disk: new SimulatedDisk({ root: DATA_ROOT, random: this.#random.next }) });
    this.restart(host, { losesVolume: false });
  }

  #boot(host: string, stranger: Stranger): void {
    const { world, processOn, serverOptions, failed } = this.#parts;
    const isTwin = host.startsWith(TWIN_PREFIX);
    const ended = (error: unknown): void => {
      if (process.alive)
        failed(new InvariantViolated("ID", `${host} was stopped: ${String(error)}`, { host }));
    };
    const process = processOn(host, stranger.disk, ended);
    stranger.process = process;
    const options = { ...serverOptions(stranger.model, host), clusterScope: isTwin ? "twin" : "" };
    world.trace.note(world.nowMs, host, "boots");
    world.runIn(process, () => {
      startServer(options, loggerOf(world, process), ended, simulatedStorage).then(() => {
        if (!isTwin) failed(new InvariantViolated("REPLACE", `${host} became a member`, { host }));
      }, ended);
    });
  }
}
