import { escapeLine } from "../../output/control-characters.js";
import { count } from "../../output/quantity.js";

/** The number of keys that are named for each reason. */
const NAMED_KEYS_MAX = 20;

const explanations = {
  lease: "attached to a lease that has ended, or is a session or another cluster's; --leased imports them",
  client: "that --prune does not delete: locks, and keys of sessions or of other users' leases",
  newerState: "that --prune does not delete: the state of queues, locks, jobs or partitions",
  newerProgress: "that --prune does not delete: a number or time, as `ids`, `everyCron` and `once` write it",
  recipe: "of queues, locks, jobs or partitions, so that no work is repeated; --recipes PATH includes them",
  progress:
    "whose number or time would go back. If `ids`, `everyCron` or `once` wrote it, that repeats IDs or work; otherwise, add --recipes KEY",
} as const;

/** Why an import does not write or delete a key. */
export type Reason = keyof typeof explanations;

/** The keys that an import has left as they are in the cluster. */
export class LeftAlone {
  readonly #byReason = new Map<Reason, { keys: number; readonly named: string[] }>();
  #keys = 0;

  get keys(): number {
    return this.#keys;
  }

  /** The number of keys that were left for one reason. */
  keysFor(reason: Reason): number {
    return this.#byReason.get(reason)?.keys ?? 0;
  }

  add(reason: Reason, key: string): void {
    const left = this.#byReason.get(reason) ?? { keys: 0, named: [] };
    this.#byReason.set(reason, left);
    this.#keys += 1;
    left.keys += 1;
    if (left.named.length < NAMED_KEYS_MAX) left.named.push(key);
  }

  /** The lines that tell the user which keys were left, and why. */
  *lines(): Generator<string> {
    for (const [reason, { keys, named }] of this.#byReason) {
      yield `quorate: left out ${count(keys, "key")} ${explanations[reason]}`;
      for (const key of named) yield `  ${escapeLine(key)}`;
      if (keys > named.length) yield `  and ${keys - named.length} more`;
    }
  }
}
