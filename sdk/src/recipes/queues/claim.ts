import { claimOf, deliveriesOf, interruptionsOf, type MessageLocation } from "#common/recipes/message-queues";
import { compare } from "../../kv/compare.ts";
import type { Entry } from "../../kv/entry.ts";
import { op } from "../../kv/op.ts";
import { sequentialPath } from "../../kv/sequential-path.ts";
import { deleteFromSession, leaveQueue } from "../ownership/departure.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";

/**
 * How many deliveries of one message may end in a shutdown without counting against `attemptsMax`. Without a
 * limit, a message whose work hangs until it is aborted would block its queue for ever.
 */
const FREE_INTERRUPTIONS_MAX = 10;

/** A message, and the key (claim) that locks it for one receiver. */
export interface Claim {
  readonly place: MessageLocation;
  readonly entry: Entry;
  readonly token: number;
  /** The number of deliveries, including this one. */
  readonly attempt: number;
  /** How many of the earlier deliveries a shutdown interrupted. */
  readonly interruptions: number;
  /** Whether the previous delivery is one of them. */
  readonly followsInterruption: boolean;
}

/**
 * Returns the number of deliveries, including this one, that count against `attemptsMax`.
 *
 * Invariant: a message is delivered at most `attemptsMax + FREE_INTERRUPTIONS_MAX` times. A limit of 1 asks
 * that no work is repeated, so it has no exception.
 */
export function countedAttempts({ attempt, interruptions }: Claim, attemptsMax: number): number {
  return attemptsMax === 1 ? attempt : attempt - Math.min(interruptions, FREE_INTERRUPTIONS_MAX);
}

/**
 * Why a receiver returns a message without an outcome. `interrupted` is an orderly shutdown, and `unseen` a
 * claim that completed too late for its receiver to see the message.
 */
type Ending = "abandoned" | "interrupted" | "unseen";

/** Returns a message to the queue, and resolves once another receiver can get it. Never rejects. */
export async function giveBack(client: RecipeClient, claim: Claim, ending: Ending): Promise<void> {
  const { place, token, attempt } = claim;
  const key = claimOf(place.path);
  const own = { key, path: sequentialPath(key, token), token };
  if (ending === "abandoned") return leaveQueue(client, own);
  const compares = [compare.createRevision(own.path).equals(token)];
  const release = op.delete(own.path, { recursive: true });
  // A counter cannot be lowered, only deleted, so any other unseen claim counts as interrupted.
  if (ending === "unseen" && attempt === place.deliveries + 1) {
    const then = [release, op.delete(deliveriesOf(place.path))];
    return deleteFromSession((options) => client.txn({ compares, then }, options));
  }
  const then = [release, op.put(interruptionsOf(place.path), "")];
  try {
    await client.txn({ compares, then, usesReserve: true }, { timeoutMs: Number.POSITIVE_INFINITY });
  } catch {
    // Even a full store accepts a delete. It is better to use up an attempt than to block the message.
    await leaveQueue(client, own);
  }
}
