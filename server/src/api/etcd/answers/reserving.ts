import { bounds } from "../../../bounds.js";
import { RequestError } from "../../../operations/errors.js";
import type { Client } from "../../../operations/origin.js";
import { type Result, resultBytes } from "../../../state-machine/index.js";

/** Resolves once `bytes` are reserved for the response to a call, or the call has ended. */
export async function reserved({ memory }: Client, bytes: number): Promise<void> {
  if (memory !== undefined) await new Promise<void>((ready) => memory.reserve(bytes, ready));
}

/**
 * Waits for the memory that the response with this result takes, unless it is small.
 * @throws RequestError if a node never has that much. Only a write returns such a result, and it was applied.
 */
export async function reservedFor(client: Client, result: Result): Promise<void> {
  const bytes = resultBytes(result);
  if (bytes > bounds.largeResponsesBytesMax) {
    throw new RequestError("OUTCOME_UNKNOWN", "the change was made, but its response is too large to send");
  }
  if (bytes > bounds.unreservedBytesMax || client.memory?.isReserved === true) await reserved(client, bytes);
}
