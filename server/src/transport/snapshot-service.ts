import { create } from "@bufbuild/protobuf";
import { type handleUnaryCall, status } from "@grpc/grpc-js";
import {
  type SendSnapshotRequest,
  type SendSnapshotResponse,
  SendSnapshotResponseSchema,
} from "@quorate/proto";
import type { Logger } from "pino";
import type { IncomingCall, Refusal } from "./handshake.js";

/** The progress of a snapshot transfer. */
export interface SnapshotProgress {
  /** Offset in bytes at which the next piece is to begin. */
  readonly nextOffset: number;
  /** Whether the receiver has the snapshot's state: the snapshot was installed, or no longer needed. */
  readonly installed: boolean;
}

/** Receives snapshots piece by piece. */
export interface SnapshotPieces {
  /**
   * Receives a chunk. Resolves once it is written or, for the last chunk, once the snapshot is installed.
   * @throws DamagedSnapshot if the complete snapshot fails verification, or another error if the chunk is
   * rejected.
   */
  receiveSnapshot(from: number, piece: SendSnapshotRequest): Promise<SnapshotProgress>;
}

/** A snapshot was received completely, but is damaged: sending the same file again would not help. */
export class DamagedSnapshot extends Error {
  override readonly name = "DamagedSnapshot";
}

/** The gRPC status that tells a sender to make a new copy. */
export const DAMAGED_SNAPSHOT_STATUS = status.DATA_LOSS;

/** Handles PeerService.SendSnapshot. `admit` returns the caller, or a rejection. */
export function sendSnapshotHandler(
  receiver: SnapshotPieces,
  admit: (call: IncomingCall) => { readonly id: number } | Refusal,
  logger: Logger,
): handleUnaryCall<SendSnapshotRequest, SendSnapshotResponse> {
  return (call, callback) => {
    const caller = admit(call);
    if ("code" in caller) {
      callback(caller);
      return;
    }
    receiver.receiveSnapshot(caller.id, call.request).then(
      ({ nextOffset, installed }) =>
        callback(null, create(SendSnapshotResponseSchema, { nextOffset: BigInt(nextOffset), installed })),
      (error: unknown) => {
        logger.warn({ err: error, from: caller.id }, "a snapshot chunk was rejected");
        const code = error instanceof DamagedSnapshot ? DAMAGED_SNAPSHOT_STATUS : status.ABORTED;
        callback({ code, details: error instanceof Error ? error.message : String(error) });
      },
    );
  };
}
