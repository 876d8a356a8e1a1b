import { create, type MessageInitShape } from "@bufbuild/protobuf";
import {
  type handleClientStreamingCall,
  type handleUnaryCall,
  Metadata,
  type Server,
  status,
} from "@grpc/grpc-js";
import {
  type DiscoverRequest,
  DiscoverRequestSchema,
  type DiscoverResponse,
  DiscoverResponseSchema,
  type EnrollRequest,
  EnrollRequestSchema,
  type EnrollResponse,
  EnrollResponseSchema,
  grpcServiceDefinition,
  PeerService,
} from "#proto";
import type { Dialling } from "./dialling.ts";
import { callOnce } from "./peer-channel.ts";

const service = grpcServiceDefinition(PeerService);

/**
 * Call timeouts in milliseconds. Enrollment must allow for the leader's DNS lookup, its call back to the
 * node, and a commit.
 */
const DISCOVER_MAX_MS = 3_000;
const ENROLL_MAX_MS = 20_000;

/** What a node reports about itself. */
export type Description = MessageInitShape<typeof DiscoverResponseSchema>;

/** The member identity assigned to an enrolled node. */
export interface Enrolled {
  readonly clusterId: number;
  readonly memberId: number;
}

export function addDiscoveryService(server: Server, describe: () => Description): void {
  const discover: handleUnaryCall<DiscoverRequest, DiscoverResponse> = (_, callback) =>
    callback(null, create(DiscoverResponseSchema, describe()));
  server.addService({ discover: { ...service.discover } }, { discover });
}

/** Registers the enrollment service. `admit` rejects with the reason why the caller must wait. */
export function addEnrollmentService(
  server: Server,
  admit: (request: EnrollRequest) => Promise<Enrolled>,
): void {
  const enroll: handleUnaryCall<EnrollRequest, EnrollResponse> = ({ request }, callback) => {
    admit(request).then(
      ({ clusterId, memberId }) =>
        callback(
          null,
          create(EnrollResponseSchema, { clusterId: BigInt(clusterId), memberId: BigInt(memberId) }),
        ),
      (error: Error) => callback({ code: status.FAILED_PRECONDITION, details: error.message }),
    );
  };
  server.addService({ enroll: { ...service.enroll } }, { enroll });
}

/**
 * Rejects peer RPCs on a node that is not a member yet. `onMember` is called with the cluster ID and peer
 * address of each running member that tries to connect.
 */
export function rejectMemberCalls(
  server: Server,
  onMember: (clusterId: number, address: string) => void,
): void {
  const rejection = {
    code: status.FAILED_PRECONDITION,
    details: "the node has no data, and is waiting to join",
  };
  const reject: handleUnaryCall<unknown, unknown> = (_, callback) => callback(rejection);
  const exchange: handleClientStreamingCall<unknown, unknown> = ({ metadata }, callback) => {
    onMember(Number(metadata.get("quorate-cluster-id")[0]), String(metadata.get("quorate-address")[0] ?? ""));
    callback(rejection);
  };
  server.addService(
    { exchange: { ...service.exchange }, acquaint: { ...service.acquaint }, inspect: { ...service.inspect } },
    { exchange, acquaint: reject, inspect: reject },
  );
}

/**
 * Requests the description of the node at a peer address or, if given, at the IP address and port `target`.
 * Rejects as `callOnce` does.
 */
export function discover(address: string, dialling: Dialling, target?: string): Promise<DiscoverResponse> {
  return callOnce(address, dialling, {
    target,
    method: service.discover,
    request: create(DiscoverRequestSchema),
    metadata: new Metadata(),
    timeoutMs: DISCOVER_MAX_MS,
  });
}

/** Requests membership from the leader at a peer address. Rejects as `callOnce` does. */
export async function requestEnrollment(
  address: string,
  dialling: Dialling,
  request: MessageInitShape<typeof EnrollRequestSchema>,
): Promise<Enrolled> {
  const { clusterId, memberId } = await callOnce(address, dialling, {
    method: service.enroll,
    request: create(EnrollRequestSchema, request),
    metadata: new Metadata(),
    timeoutMs: ENROLL_MAX_MS,
  });
  return { clusterId: Number(clusterId), memberId: Number(memberId) };
}
