import { isMessage } from "@bufbuild/protobuf";
import type { Metadata } from "@grpc/grpc-js";
import { codecOf, ExchangeRequestSchema } from "#proto";
import { InvariantViolated } from "../../invariants/violation.ts";
import { currentNetwork } from "../ambient.ts";
import { describe, isEncoded, isLossy, largeEntriesIn } from "../grpc/frames.ts";
import { type Passage, SimulatedSocket } from "../socket.ts";
import { EXCHANGE, FrameStream, LENGTH_BYTES, metadataIn } from "./frame-stream.ts";

const codec = codecOf(ExchangeRequestSchema);

/**
 * The socket of a node that sends frames. As with gRPC, its requests are reported to the checkers, and whole
 * Raft messages may be lost, duplicated, reordered or replayed. TCP does none of that, but Raft must tolerate
 * it.
 */
export class CallingSocket extends SimulatedSocket {
  readonly #stream = new FrameStream();
  #metadata: Metadata | undefined;

  protected override written(bytes: Buffer): Passage {
    const network = currentNetwork();
    const [payload, ...more] = this.#stream.add(bytes);
    if (payload === undefined || more.length > 0) {
      const details = { bytes: bytes.length };
      network.onViolation(
        new InvariantViolated("FRAMES", `${this.owner.host} writes no single frame`, details),
      );
      return super.written(bytes);
    }
    if (this.#metadata === undefined || payload.length === 0) {
      this.#metadata ??= metadataIn(payload);
      return super.written(bytes);
    }
    const request = codec.decode(payload);
    network.onWrite(this.owner, EXCHANGE, request, this.#metadata, this);
    const lossy = isLossy(EXCHANGE, request);
    const to = this.connection?.otherHost(this.owner);
    if (lossy && to !== undefined)
      network.replays.sent(this.owner.host, to, this.#metadata, request, (old) => this.#replay(old));
    const bytesMs = network.largeEntryMs * largeEntriesIn(EXCHANGE, request);
    return { lossy, bytesMs, bytes: bytes.length, detail: () => describe(request) };
  }

  /** `message` may come from an earlier call, including a gRPC call. */
  #replay(message: unknown): void {
    const request = isEncoded(message) ? codec.decode(message.encoded) : message;
    if (this.destroyed || !isMessage(request, ExchangeRequestSchema)) return;
    const frame = Buffer.concat([Buffer.alloc(LENGTH_BYTES), codec.encode(request)]);
    frame.writeUInt32BE(frame.length - LENGTH_BYTES);
    this.transmit(frame, { lossy: false, bytesMs: 0, bytes: 0, detail: () => `again ${describe(request)}` });
  }
}
