import { create } from "@bufbuild/protobuf";
import { Metadata, type ServiceError, status } from "@grpc/grpc-js";
import {
  ClusterService,
  connectionProblem,
  grpcServiceDefinition,
  type JoinRequest,
  JoinRequestSchema,
  type JoinResponse,
  metadataNames,
} from "@quorate/proto";
import type { Dialling } from "./dialling.js";
import { dialledClient } from "./peer-link.js";

const { join: method } = grpcServiceDefinition(ClusterService);

/** Milliseconds that one call may take: it may wait for an election. */
const JOIN_MAX_MS = 5_000;

/** The outcome of asking one endpoint. */
export type JoinAnswer =
  | { readonly kind: "answered"; readonly response: JoinResponse }
  /** The cluster answered, and its answer is final. */
  | { readonly kind: "refused"; readonly reason: string }
  /** Nobody was reached, or nobody who could tell: another call may succeed. */
  | { readonly kind: "failed"; readonly reason: string };

/** Asks one member, at its client endpoint, which member this node is, or claims it. */
export async function askToJoin(
  endpoint: string,
  request: {
    readonly name: string;
    readonly incarnation: string;
    readonly clientEndpoint: string;
    readonly level: number;
  },
  dialling: Dialling,
): Promise<JoinAnswer> {
  const client = dialledClient(endpoint, dialling);
  try {
    return await new Promise<JoinAnswer>((resolve) => {
      client.makeUnaryRequest<JoinRequest, JoinResponse>(
        method.path,
        method.requestSerialize,
        method.responseDeserialize,
        create(JoinRequestSchema, request),
        new Metadata(),
        { deadline: Date.now() + JOIN_MAX_MS },
        (error: ServiceError | null, response?: JoinResponse) => {
          if (response !== undefined) resolve({ kind: "answered", response });
          else resolve(answerOf(error));
        },
      );
    });
  } finally {
    client.close();
  }
}

function answerOf(error: ServiceError | null): JoinAnswer {
  const reason =
    error?.code === status.UNIMPLEMENTED
      ? "that address is not a client port: --join takes client endpoints, not the peer addresses of --initial-cluster"
      : connectionProblem(error?.details ?? "no response");
  const code = error?.metadata?.get(metadataNames.error)[0]?.toString();
  const final = code === "MEMBERSHIP_REFUSED" || code === "INVALID_ARGUMENT";
  return { kind: final ? "refused" : "failed", reason };
}
