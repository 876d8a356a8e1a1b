import { create } from "@bufbuild/protobuf";
import { type AdministerResponse, AdministerResponseSchema, ErrorCode } from "#proto";
import type { AdministeredChange } from "../../transport/administration.ts";
import { changeRejected, type Failure } from "../failure.ts";
import { type Decision, type Missing, unsettled } from "./administrative-decision.ts";

/** A decision and the term in which it was made. */
export interface Decided extends Decision {
  /** The term in which the leader decided. */
  readonly term: number;
}

/** Encodes a decision for the node that asked for it. */
export function toWire(decision: Decided | Missing | Failure): AdministerResponse {
  if (decision.kind === "missing") {
    const { code, message } = unsettled(decision.named);
    return create(AdministerResponseSchema, { error: { code: ErrorCode[code], message }, missing: true });
  }
  if (decision.kind === "decided") {
    const { memberId, index, term } = decision;
    const value = { memberId: BigInt(memberId), index: BigInt(index), term: BigInt(term) };
    return create(AdministerResponseSchema, value);
  }
  const { code, message } = decision;
  return create(AdministerResponseSchema, { error: { code: ErrorCode[code], message } });
}

/** Decodes the leader's decision. */
export function fromWire(
  { memberId, index, term, error, missing }: AdministerResponse,
  named: string,
): Decided | Missing | Failure {
  if (missing) return { kind: "missing", named };
  if (error === undefined) {
    return { kind: "decided", memberId: Number(memberId), index: Number(index), term: Number(term) };
  }
  const { message } = error;
  switch (error.code) {
    case ErrorCode.MEMBERSHIP_REFUSED:
      return changeRejected(message);
    case ErrorCode.OVERLOADED:
      return { kind: "failure", code: "OVERLOADED", message };
    case ErrorCode.UNAVAILABLE:
      return { kind: "failure", code: "UNAVAILABLE", message };
    default:
      return { kind: "failure", code: "NO_QUORUM", message };
  }
}

/** Returns the member that a change refers to. */
export function namedBy(change: AdministeredChange): string {
  return change.case === "add" ? change.value.name : change.value.member;
}
