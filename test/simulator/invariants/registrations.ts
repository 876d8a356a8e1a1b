import type { Change } from "../../../server/src/state-machine/index.ts";
import type { ClientEvent } from "../observation.ts";
import { violated } from "./violation.ts";

type InstanceEvent = Extract<
  ClientEvent,
  { kind: "instanceRegistered" | "instanceLeaves" | "instanceLeft" | "instancesFound" }
>;

/** Prefix of the instances' keys. */
const instancesBelow = "/d/";

/** Maximum milliseconds until a running instance is registered again after the healed cluster has settled. */
const BACK_MS_MAX = 6_000;
/**
 * Maximum milliseconds, in a settled cluster, for which an instance may remain registered after it left or
 * died. A cluster has not settled while an abandoned session exists; LEASE limits how long that may last.
 */
const GONE_MS_MAX = 6_000;
/** Maximum milliseconds, in a settled cluster, until clients that follow the service see a change. */
const SEEN_MS_MAX = 2_000;

interface Instance {
  readonly client: string;
  /**
   * In state `over`, the instance's key must be removed within a time limit after `endedMs`. In state
   * `leaving`, the key may or may not exist.
   */
  state: "registered" | "leaving" | "over";
  endedMs: number;
}

/**
 * DISCOVERY: an instance is visible once its registration is acknowledged, and invisible once its
 * deregistration is. A running instance is re-registered soon after all faults are healed, however many
 * sessions it lost. An instance that deregistered, failed to register or died leaves no key. Subscribers see
 * the existing instances.
 */
export class Registrations {
  // The instances, by key.
  readonly #instances = new Map<string, Instance>();
  /** The simulation time at which each existing key was created. */
  readonly #presentSince = new Map<string, number>();
  /** The path of every key that ever existed. */
  readonly #existed = new Set<string>();
  // The instances that each client saw most recently.
  readonly #found = new Map<string, readonly string[]>();
  #changedMs = 0;
  #restored = 0;

  /** How often an instance re-registered after losing its registration unintentionally. */
  get restored(): number {
    return this.#restored;
  }

  /** Processes the changes of one revision. */
  changed(changes: readonly Change[], trueMs: number): void {
    for (const { key, entry, previous } of changes) {
      if (!key.startsWith(instancesBelow)) continue;
      this.#changedMs = trueMs;
      if (entry === undefined) this.#presentSince.delete(key);
      else if (previous === undefined) {
        this.#existed.add(key);
        this.#presentSince.set(key, trueMs);
        if (this.#instances.get(key)?.state === "registered") this.#restored += 1;
      }
    }
  }

  event(event: InstanceEvent): void {
    const { client, kind, trueMs } = event;
    switch (kind) {
      case "instanceRegistered":
        if (!this.#existed.has(event.path))
          violated("DISCOVERY", `${event.path} of ${client} is told to be registered, and never was`);
        this.#instances.set(event.path, { client, state: "registered", endedMs: 0 });
        return;
      case "instanceLeaves":
        this.#instances.set(event.path, { client, state: "leaving", endedMs: 0 });
        return;
      case "instanceLeft":
        if (event.deleted && this.#presentSince.has(event.path))
          violated("DISCOVERY", `${event.path} of ${client} is told to be gone, and is still registered`);
        this.#instances.set(event.path, { client, state: "over", endedMs: trueMs });
        return;
      case "instancesFound":
        this.#found.set(client, event.paths);
        return;
    }
  }

  /** Records that a client died, so its service instances must be removed. */
  killed(client: string, trueMs: number): void {
    this.#found.delete(client);
    for (const instance of this.#instances.values()) {
      if (instance.client !== client) continue;
      instance.state = "over";
      instance.endedMs = trueMs;
    }
  }

  /** Records that a client is permanently cut off, so it can neither register nor be notified. */
  stranded(client: string): void {
    this.#found.delete(client);
    for (const instance of this.#instances.values())
      if (instance.client === client) instance.state = "leaving";
  }

  /** Checks the registrations and the subscribers' views at the end of a run. */
  finish(settledMs: number, trueMs: number): void {
    for (const [path, { client, state, endedMs }] of this.#instances) {
      const sinceMs = this.#presentSince.get(path);
      const details = { path, client, state, sinceMs, endedMs, settledMs, trueMs };
      if (
        state === "registered" &&
        trueMs > settledMs + BACK_MS_MAX &&
        (sinceMs ?? trueMs) > settledMs + BACK_MS_MAX
      ) {
        violated("DISCOVERY", `${path} of ${client}, which lives, is not registered in time`, details);
      }
      if (state === "over" && sinceMs !== undefined && trueMs > Math.max(endedMs, settledMs) + GONE_MS_MAX) {
        violated("DISCOVERY", `${path} of ${client} is still registered`, details);
      }
    }
    if (trueMs <= Math.max(this.#changedMs, settledMs) + SEEN_MS_MAX) return;
    const present = [...this.#presentSince.keys()].sort();
    for (const [client, paths] of this.#found) {
      const found = [...paths].sort();
      if (found.join() === present.join()) continue;
      violated("DISCOVERY", `${client} does not see the instances that there are`, {
        client,
        found,
        present,
      });
    }
  }
}
