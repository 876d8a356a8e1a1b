import { escapeLine } from "../../output/control-characters.ts";
import { count } from "../../output/quantity.ts";

/** The number of keys that are named for each reason. */
const NAMED_KEYS_MAX = 20;

const explanations = {
  lease: "whose TTL or lease has ended, or belongs to a lock, a session, another user or another cluster",
  client: "that --prune does not delete: locks, and keys of sessions or of other users' leases",
  newerState: "that --prune does not delete: the state of queues, jobs, partitions, `ids` or `once`",
  recipe: "of queues, jobs, partitions or `ids`, so that no work is repeated; --recipes PATH includes them",
} as const;

/** Why a key is not written or deleted. */
export type Reason = keyof typeof explanations;

/** The keys that a command has left as they are in the cluster. */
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
    const left = this.#byReason.getOrInsertComputed(reason, () => ({ keys: 0, named: [] }));
    this.#keys += 1;
    left.keys += 1;
    if (left.named.length < NAMED_KEYS_MAX) left.named.push(key);
  }

  /** The lines that tell the user which keys were left, and why. They mention --leased if the command has it. */
  *lines({ hasLeasedOption = true } = {}): Generator<string> {
    for (const [reason, { keys, named }] of this.#byReason) {
      const remedy = reason === "lease" && hasLeasedOption ? "; --leased makes them permanent" : "";
      yield `quorate: left out ${count(keys, "key")} ${explanations[reason]}${remedy}`;
      for (const key of named) yield `  ${escapeLine(key)}`;
      if (keys > named.length) yield `  and ${keys - named.length} more`;
    }
  }
}
