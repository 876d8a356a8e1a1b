import { codecOf, LeaseRecordSchema, MemberCommandSchema } from "#proto";
import { asBuffer } from "../../codec/bytes.ts";
import { clientFromMessage, clientToMessage } from "../../codec/client-codec.ts";
import { memberFromMessage, memberToMessage } from "../../codec/member-codec.ts";
import { resultFromRecord, resultToRecord } from "../../codec/result-codec.ts";
import type { SetMember } from "../../state-machine/command.ts";
import type { LeaseId } from "../../state-machine/leases/lease-id.ts";
import type { LeaseImage } from "../../state-machine/state-image.ts";
import { CorruptData } from "../errors.ts";

const leases = codecOf(LeaseRecordSchema);
const members = codecOf(MemberCommandSchema);

/** Encodes a lease record. The ID is stored in a separate column. */
export function encodeLease(lease: LeaseImage): Uint8Array {
  const { session } = lease;
  return leases.encode({
    $typeName: "quorate.v1.LeaseRecord",
    ttlMs: lease.ttlMs,
    grantedIndex: lease.grantedIndex,
    remainingMs: lease.remainingMs,
    deadlineMs: lease.deadlineMs ?? 0,
    owner: lease.owner,
    secretHash: lease.secretHash,
    shared: lease.isShared === true,
    ...clientToMessage(lease.client),
    session: session !== undefined,
    lowestPending: session?.lowestPending ?? 0,
    results: (session?.results ?? []).map(([sequence, result]) => ({
      $typeName: "quorate.v1.SessionResultRecord",
      sequence: BigInt(sequence),
      result: resultToRecord(result),
    })),
  });
}

/**
 * Decodes a lease record.
 * @throws CorruptData if the record is invalid.
 */
export function decodeLease(id: LeaseId, bytes: Uint8Array): LeaseImage {
  const record = leases.decode(asBuffer(bytes));
  const results = record.results.map(({ sequence, result }) => {
    if (result === undefined)
      throw new CorruptData(`session ${id} has an empty result at sequence ${sequence}`);
    return [Number(sequence), resultFromRecord(result)] as const;
  });
  return {
    id,
    ttlMs: Number(record.ttlMs),
    grantedIndex: Number(record.grantedIndex),
    remainingMs: Number(record.remainingMs),
    deadlineMs: Number(record.deadlineMs) || undefined,
    owner: record.owner,
    secretHash: record.secretHash,
    ...(record.shared && { isShared: true }),
    ...clientFromMessage(record.client),
    session: record.session ? { lowestPending: Number(record.lowestPending), results } : undefined,
  };
}

/** Encodes a member record. */
export function encodeMember(member: SetMember): Uint8Array {
  return members.encode(memberToMessage(member));
}

/** Decodes a member record. */
export function decodeMember(bytes: Uint8Array): SetMember {
  return memberFromMessage(members.decode(asBuffer(bytes)));
}
