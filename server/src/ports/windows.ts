import type { ServerHttp2Session } from "node:http2";
import { portBounds } from "./bounds.ts";

/** Milliseconds between samples of the received bytes. The samples of one second are kept. */
const SAMPLE_MS = 100;
const SAMPLES_KEPT = 10;

/**
 * The HTTP/2 flow control windows of one port. With the default of 64 KiB, a megabyte takes sixteen round
 * trips. gRPC clients have the option `grpc-node.flow_control_window`, but servers have none yet.
 *
 * A window stays at one to two times what the node read from its connection in the last second. It thus grows
 * until a long link is full, and stays small on a slow one. That matters because a gRPC ping waits behind all
 * data in flight, and grpc-js closes a connection whose ping is late, even while data arrives.
 */
export class Windows {
  readonly #bytesMin: number;
  /** The bytes by which the windows may still grow. */
  #spareBytes: number;

  constructor({ bytesMin, growthBytesMax }: { readonly bytesMin: number; readonly growthBytesMax: number }) {
    this.#bytesMin = bytesMin;
    this.#spareBytes = growthBytesMax;
  }

  /** Manages the window of a new connection and its streams. Only a busy connection has a timer. */
  add(session: ServerHttp2Session): void {
    let windowBytes = this.#bytesMin;
    let readBytes = 0;
    let timer: NodeJS.Timeout | undefined;
    const samples: number[] = [];
    const resize = (bytes: number): void => {
      this.#spareBytes -= bytes - windowBytes;
      windowBytes = bytes;
      if (!session.destroyed) session.settings({ initialWindowSize: bytes });
    };
    const sample = (): void => {
      const recentBytes = readBytes - (samples[0] ?? 0);
      if (samples.push(readBytes) > SAMPLES_KEPT) samples.shift();
      const wanted = this.#wanted(recentBytes, windowBytes);
      // Node.js destroys a session that has too many unacknowledged settings.
      if (wanted !== windowBytes && !session.pendingSettingsAck) resize(wanted);
      if (windowBytes > this.#bytesMin || recentBytes >= this.#bytesMin / 4) return;
      clearInterval(timer);
      timer = undefined;
      readBytes = 0;
    };
    const read = (chunk: Buffer): void => {
      readBytes += chunk.length;
      if (timer !== undefined || readBytes < this.#bytesMin / 4 || session.destroyed) return;
      samples.splice(0, samples.length, 0);
      timer = setInterval(sample, SAMPLE_MS).unref();
    };
    resize(windowBytes);
    // Node.js refills the connection's window on arrival, so only the streams' windows limit buffering.
    session.setLocalWindowSize(portBounds.windowBytesMax);
    // `on` would start the flow, and the gateway would lose a request that it has not begun to read.
    session.on("stream", (stream) => stream.prependListener("data", read));
    session.once("close", () => {
      clearInterval(timer);
      resize(this.#bytesMin);
    });
  }

  #wanted(recentBytes: number, windowBytes: number): number {
    const bytesMax = Math.min(portBounds.windowBytesMax, windowBytes + this.#spareBytes);
    let wanted = this.#bytesMin;
    while (wanted <= recentBytes && 2 * wanted <= bytesMax) wanted *= 2;
    return wanted;
  }
}
