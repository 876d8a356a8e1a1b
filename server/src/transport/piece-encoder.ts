import { toBinary } from "@bufbuild/protobuf";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { type SendSnapshotRequest, SendSnapshotRequestSchema } from "#proto";

const NOTHING = new Uint8Array(0);

/**
 * Encodes the pieces of one transfer into the same buffer: each result is valid until the next call.
 * `toBinary` would allocate every piece twice, and V8 runs a full collection for every 64 MiB of buffers.
 */
export function pieceEncoder(): (piece: SendSnapshotRequest) => Buffer {
  let buffer = Buffer.alloc(0);
  return (piece) => {
    const head = new BinaryWriter()
      .raw(toBinary(SendSnapshotRequestSchema, { ...piece, data: NOTHING }))
      .tag(SendSnapshotRequestSchema.field.data.number, WireType.LengthDelimited)
      .uint32(piece.data.length)
      .finish();
    const length = head.length + piece.data.length;
    if (length > buffer.length) buffer = Buffer.allocUnsafeSlow(length);
    buffer.set(head);
    buffer.set(piece.data, head.length);
    return buffer.subarray(0, length);
  };
}
