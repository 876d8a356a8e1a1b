import { claimOf, deliveriesOf, interruptionsOf, type MessageLocation } from "#common/recipes/message-queues";
import { compare } from "../../kv/compare.js";
import type { Entry } from "../../kv/entry.js";
import { op } from "../../kv/op.js";
import { leaveQueue } from "../ownership/departure.js";
import { entryPath } from "../ownership/queue.js";
import type { QueueClient } from "../ownership/queue-client.js";

/** A message, and the key (claim) that locks it for one receiver. */
export interface Claim {
  readonly place: MessageLocation;
  readonly entry: Entry;
  readonly token: number;
  /** The deliveries that count against `attemptsMax`, including this one. */
  readonly attempts: number;
  /** Whether another receiver may have processed the message. */
  readonly isRedelivery: boolean;
}

/**
 * Why a receiver returns a message without an outcome. Only `abandoned` uses up an attempt. `interrupted` is
 * an orderly shutdown, and `unseen` a claim that completed too late for its receiver to see the message.
 */
type Ending = "abandoned" | "interrupted" | "unseen";

/** Returns a message to the queue, and resolves once another receiver can get it. Never rejects. */
export async function giveBack(client: QueueClient, claim: Claim, ending: Ending): Promise<void> {
  const { place, token, isRedelivery } = claim;
  const key = claimOf(place.path);
  const own = { key, path: entryPath(key, token), token };
  if (ending === "abandoned") return leaveQueue(client, own);
  if (ending === "unseen" && !isRedelivery) return leaveQueue(client, own, [deliveriesOf(place.path)]);
  const compares = [compare.createRevision(own.path).equals(token)];
  const then = [op.delete(own.path, { recursive: true }), op.put(interruptionsOf(place.path), "")];
  try {
    const options = { timeoutMs: Number.POSITIVE_INFINITY, isCleanup: true };
    await client.txn({ compares, then, usesReserve: true }, options);
  } catch {
    // Even a full store accepts a delete. It is better to use up an attempt than to block the message.
    await leaveQueue(client, own);
  }
}
