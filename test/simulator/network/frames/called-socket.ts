import type { Metadata } from "@grpc/grpc-js";
import { FrameReader } from "../../../../server/src/transport/frames/frames.ts";
import { InvariantViolated } from "../../invariants/violation.ts";
import { after } from "../../method-observer.ts";
import { currentNetwork } from "../ambient.ts";
import { SimulatedSocket } from "../socket.ts";
import { EXCHANGE, FrameStream, metadataIn } from "./frame-stream.ts";

/** The payloads that the server has read from the current chunk. */
let read: Buffer[] = [];

after(FrameReader.prototype, "next", (_reader, _given, payload) => {
  if (payload !== undefined) read.push(payload);
});

/**
 * The receiving socket of the framed peer transport.
 *
 * FRAMES: regardless of how the bytes are chunked, the node reads exactly the frames that were sent, in
 * order, each as soon as it is complete. During a read, only a complete frame may cause it to close the
 * connection.
 */
export class CalledSocket extends SimulatedSocket {
  readonly #stream = new FrameStream();
  #metadata: Metadata | undefined;

  protected override received(chunk: Buffer): void {
    const network = currentNetwork();
    const due = this.#stream.add(chunk);
    read = [];
    super.received(chunk);
    const problem = this.#problem(due);
    if (problem !== undefined) {
      const details = { due: due.map(({ length }) => length), read: read.map(({ length }) => length) };
      network.onViolation(new InvariantViolated("FRAMES", `${this.owner.host} ${problem}`, details));
      return;
    }
    // An empty frame is a ping.
    const first = due.find(({ length }) => length > 0);
    if (first === undefined || this.destroyed) return;
    this.#metadata ??= metadataIn(first);
    network.framesRead += due.length;
    network.onTaken(EXCHANGE, this.#metadata);
  }

  #problem(due: readonly Buffer[]): string | undefined {
    if (read.some((payload, at) => due[at]?.equals(payload) !== true))
      return "reads a frame that was not sent";
    if (this.destroyed) return read.length === 0 ? "closes a connection whose bytes are valid" : undefined;
    return read.length < due.length ? "does not read a frame that has arrived" : undefined;
  }
}
