import { credentialsOf } from "../grpc/credentials.js";
import type { GuardedProtocol } from "../grpc/guarded-server.js";
import { calls } from "./calls.js";
import { toGrpcError } from "./errors.js";

/** Quorate's own protocol. */
export const quorateProtocol: GuardedProtocol = { calls, credentialsOf, toError: toGrpcError };
