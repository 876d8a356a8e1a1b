import { create } from "@bufbuild/protobuf";
import { Metadata, status } from "@grpc/grpc-js";
import {
  ClusterService,
  grpcServiceDefinition,
  JoinRequestSchema,
  type JoinResponse,
  metadataNames,
} from "#proto";
import type { Dialling } from "./dialling.ts";
import { callOnce, callProblem, hasStatus, trailerOf } from "./peer-channel.ts";

const { join: method } = grpcServiceDefinition(ClusterService);

/** Timeout for one call, in milliseconds. It allows for a leader election. */
const JOIN_MAX_MS = 5_000;

/** The outcome of a join request to one endpoint. */
export type JoinOutcome =
  | { readonly kind: "answered"; readonly response: JoinResponse }
  /** The cluster rejected the join. A retry would not help. */
  | { readonly kind: "refused"; readonly reason: string }
  /** No node was reached, or none that could decide. A retry may succeed. */
  | { readonly kind: "failed"; readonly reason: string };

/**
 * Calls Join on a member's client endpoint, to look up or claim this node's member. If the member refers the
 * call to its peer port, repeats it there with `peerDialling`.
 */
export async function requestJoin(
  endpoint: string,
  request: {
    readonly name: string;
    readonly incarnation: string;
    readonly clientEndpoint: string;
    readonly level: number;
  },
  dialling: Dialling,
  peerDialling = dialling,
): Promise<JoinOutcome> {
  const call = (address: string, settings: Dialling): Promise<JoinOutcome> =>
    callOnce(address, settings, {
      method,
      request: create(JoinRequestSchema, { ...request, followsReferral: true }),
      metadata: new Metadata(),
      timeoutMs: JOIN_MAX_MS,
    }).then((response) => ({ kind: "answered", response }), outcomeOf);

  const first = await call(endpoint, dialling);
  const referral = first.kind === "answered" ? first.response.referral : undefined;
  if (referral === undefined) return first;
  const second = await call(referral, peerDialling);
  if (second.kind !== "failed") return second;
  return { kind: "failed", reason: `at its peer port ${referral}, which requires TLS: ${second.reason}` };
}

function outcomeOf(error: unknown): JoinOutcome {
  const reason = hasStatus(error, status.UNIMPLEMENTED)
    ? "that address is not a client port: --join takes client endpoints, not the peer addresses of --initial-cluster"
    : callProblem(error);
  const code = trailerOf(error, metadataNames.error);
  const final = code === "MEMBERSHIP_REFUSED" || code === "INVALID_ARGUMENT";
  return { kind: final ? "refused" : "failed", reason };
}
