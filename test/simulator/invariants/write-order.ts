import type { CommandEffect } from "./command-effect.ts";
import { violated } from "./violation.ts";

/** Prefix of the values that the `pipelines` workload writes. The call's number follows it. */
export const CALL_PREFIX = "call ";

/**
 * ORDER: a session's writes take effect in the order in which they were issued. The check derives that order
 * from the values written by the `pipelines` workload and from the sequence numbers of all writes. Writes
 * proposed before the cluster reached the required feature level are exempt.
 */
export class WriteOrder {
  readonly #lastSequence = new Map<number, number>();
  readonly #lastCall = new Map<number, number>();

  applied({ command, changes }: CommandEffect): void {
    const { sessionId, sequence, after } = command;
    if (after === undefined || changes.length === 0) return;
    requireRise(this.#lastSequence, sessionId, "sequence", sequence);
    const value = Buffer.from(changes[0]?.entry?.value ?? "").toString();
    if (value.startsWith(CALL_PREFIX))
      requireRise(this.#lastCall, sessionId, "call", Number.parseInt(value.slice(CALL_PREFIX.length), 10));
  }
}

function requireRise(lastOf: Map<number, number>, session: number, what: string, number: number): void {
  const last = lastOf.get(session) ?? 0;
  if (number < last)
    violated("ORDER", `${what} ${number} of session ${session} took effect after ${last}`, { session });
  lastOf.set(session, number);
}
