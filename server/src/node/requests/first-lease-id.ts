import { randomBytes } from "node:crypto";
import { type Command, FIRST_LEASE_ID_MAX, FIRST_LEASE_ID_MIN } from "../../state-machine/index.js";

/** A random start for the lease ids of a history. */
export function freshFirstLeaseId(): number {
  const range = BigInt(FIRST_LEASE_ID_MAX - FIRST_LEASE_ID_MIN);
  return FIRST_LEASE_ID_MIN + Number(randomBytes(8).readBigUInt64BE() % range);
}

/**
 * Adds a random start to a grant whose id is to be generated. The proposer draws it, because the state
 * machine is deterministic. Every such grant carries one, because any may be the first of its history.
 */
export function withFirstLeaseId(command: Command): Command {
  const { body } = command;
  if (body.kind !== "grant" || body.lease !== 0) return command;
  return { ...command, body: { ...body, firstId: freshFirstLeaseId() } };
}
