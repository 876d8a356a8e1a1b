import { bounds } from "../../../bounds.js";
import type { Client } from "../../../operations/origin.js";
import { omitsValues, type Result, resultBytes } from "../../../state-machine/index.js";
import { appliedButTooLarge } from "../errors.js";

/** Resolves once `bytes` are reserved for the response to a call, or the call has ended. */
export async function reserved({ memory }: Client, bytes: number): Promise<void> {
  if (memory !== undefined) await new Promise<void>((ready) => memory.reserve(bytes, ready));
}

/**
 * Waits for the memory that the response with this result takes, unless it is small.
 * @throws EtcdError if a node never has that much, or if values were omitted, which etcd's protocol cannot
 * express. Only a write returns such a result, and it was applied.
 */
export async function reservedFor(client: Client, result: Result): Promise<void> {
  const bytes = resultBytes(result);
  if (bytes > bounds.largeResponsesBytesMax || omitsValues(result)) throw appliedButTooLarge();
  if (bytes > bounds.unreservedBytesMax || client.memory?.isReserved === true) await reserved(client, bytes);
}
