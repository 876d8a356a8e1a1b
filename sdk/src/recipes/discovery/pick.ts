import type { ServiceInstance } from "./instance.ts";

/** How to choose among the instances that are up. */
export interface PickOptions {
  /**
   * - `round-robin` (default): each in turn.
   * - `random`: a random instance, in proportion to the weights.
   * - `least-loaded`: draws two instances in proportion to their weights, and picks the one with the lower
   *   load per weight. This keeps slightly stale load figures from sending every caller to the same instance.
   * - `rendezvous`: always the same instance for a given `key`, for every caller that sees the same
   *   instances; keys are spread in proportion to the weights. When an instance comes or goes, only the keys
   *   that belong to it move.
   */
  readonly strategy?: "round-robin" | "random" | "least-loaded" | "rendezvous" | undefined;
  /** The routing key for `rendezvous`, such as a user ID or a file name. */
  readonly key?: string | undefined;
}

/**
 * Selects a service instance, or returns undefined if there are none. Each picker has its own round-robin
 * position.
 */
export class Picker {
  readonly #random: () => number;
  #nextIndex: number;

  /** `random` returns a number in [0, 1). */
  constructor(random: () => number) {
    this.#random = random;
    // Start at a random position, so that clients that start together do not all pick the same instance.
    this.#nextIndex = Math.floor(random() * 2 ** 16);
  }

  pick(
    instances: readonly ServiceInstance[],
    { strategy = "round-robin", key = "" }: PickOptions,
  ): ServiceInstance | undefined {
    switch (strategy) {
      case "round-robin":
        return instances[this.#nextIndex++ % instances.length];
      case "random":
        return this.#draw(instances);
      case "least-loaded":
        return this.#lessLoaded(instances);
      case "rendezvous":
        return highestScore(instances, key);
    }
  }

  /** Picks a random instance by weight. If all weights are 0, any instance may be picked. */
  #draw(instances: readonly ServiceInstance[]): ServiceInstance | undefined {
    const total = instances.reduce((sum, { weight }) => sum + weight, 0);
    if (total === 0) return instances[Math.floor(this.#random() * instances.length)];
    let left = this.#random() * total;
    return instances.find(({ weight }) => {
      left -= weight;
      return left < 0;
    });
  }

  #lessLoaded(instances: readonly ServiceInstance[]): ServiceInstance | undefined {
    const first = this.#draw(instances);
    const second = this.#draw(instances.filter((each) => each !== first));
    if (first === undefined || second === undefined) return first;
    return first.load * second.weight <= second.load * first.weight ? first : second;
  }
}

/** The instance with the highest score for the key. Each score depends on that instance alone. */
function highestScore(instances: readonly ServiceInstance[], key: string): ServiceInstance | undefined {
  let best: { readonly score: number; readonly instance: ServiceInstance } | undefined;
  for (const instance of instances) {
    // The logarithm makes each instance's chance of scoring highest proportional to its weight.
    const score = -instance.weight / Math.log(fractionOf(`${key}\0${instance.id}`));
    if (best === undefined || score > best.score) best = { score, instance };
  }
  return best?.instance;
}

/**
 * Deterministically hashes a string to a number between 0 and 1, using FNV-1a over its UTF-16 code units
 * followed by the MurmurHash3 finalizer.
 */
function fractionOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (((hash ^ (hash >>> 16)) >>> 0) + 0.5) / 2 ** 32;
}
