import { credentialsOf } from "../grpc/credentials.ts";
import type { GuardedProtocol } from "../grpc/guarded-server.ts";
import { calls } from "./calls.ts";
import { toGrpcError } from "./errors.ts";

/** Quorate's own protocol. */
export const quorateProtocol: GuardedProtocol = { calls, credentialsOf, toError: toGrpcError };
