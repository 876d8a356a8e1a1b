import { bounds } from "../../../bounds.js";
import type { Client } from "../../../operations/origin.js";
import { omitsValues, type Result, resultBytes } from "../../../state-machine/index.js";
import { appliedButTooLarge } from "../errors.js";

/** Resolves once `bytes` are reserved for the response to a call, or the call has ended. */
export async function reserved({ memory }: Client, bytes: number): Promise<void> {
  if (memory !== undefined) await new Promise<void>((ready) => memory.reserve(bytes, ready));
}

/**
 * Reserves memory for the response to this result, waiting if necessary. Small responses need no reservation.
 * @throws EtcdError if the response can never fit, or if values were omitted from the result, which etcd's
 * protocol cannot express. Only a write returns such a result, and that write has been applied.
 */
export async function reservedFor(client: Client, result: Result): Promise<void> {
  const bytes = resultBytes(result);
  if (bytes > bounds.largeResponsesBytesMax || omitsValues(result)) throw appliedButTooLarge();
  if (bytes > bounds.unreservedBytesMax || client.memory?.isReserved === true) await reserved(client, bytes);
}
