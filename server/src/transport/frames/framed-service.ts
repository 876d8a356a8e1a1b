import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { Metadata } from "@grpc/grpc-js";
import type { Logger } from "pino";
import { codecOf, ExchangeRequestSchema } from "#proto";
import { bounds } from "../../bounds.ts";
import { transportBounds } from "../bounds.ts";
import type { Exchange, IncomingExchange } from "../incoming-exchange.ts";
import { ACK, FrameReader, PREFACE } from "./frames.ts";

const codec = codecOf(ExchangeRequestSchema);
const ACK_BUFFER = Buffer.of(ACK);
/**
 * Milliseconds between acknowledgements while data arrives. On a slow link, a ping may be queued far behind
 * that data.
 */
const ACK_INTERVAL_MS = 1_000;

/** Serves the framed peer protocol, with the same admission rules as gRPC. */
export class FramedService {
  readonly #begin: (call: IncomingExchange) => Exchange | undefined;
  readonly #logger: Logger;
  readonly #sockets = new Set<Socket>();

  /** `begin` returns undefined for a call that it has rejected. */
  constructor(begin: (call: IncomingExchange) => Exchange | undefined, logger: Logger) {
    this.#begin = begin;
    this.#logger = logger;
  }

  /** Serves a connection from which no bytes have been consumed yet. */
  serve(socket: Socket): void {
    const reader = new FrameReader();
    const caller = `${socket.remoteAddress}:${socket.remotePort}`;
    let hasPreface = false;
    let exchange: Exchange | undefined;
    // Incoming data does not reset this timeout until the call is accepted.
    const silence = setTimeout(() => socket.destroy(), 3 * transportBounds.peerPingMs);
    let ackedAtMs = Number.NEGATIVE_INFINITY;
    const sendAck = (): void => {
      ackedAtMs = performance.now();
      silence.refresh();
      // A caller that reads nothing must not make responses pile up.
      if (socket.writableLength === 0) socket.write(ACK_BUFFER);
    };
    /** Returns undefined if more data is needed, or if the connection was closed because of invalid data. */
    const read = <Read>(next: () => Read): Read | undefined => {
      try {
        return socket.destroyed ? undefined : next();
      } catch (error) {
        this.#logger.warn({ caller, reason: String(error) }, "closed a call on the peer port");
        socket.destroy();
        return undefined;
      }
    };
    const hello = (): Metadata | undefined => {
      const preface = hasPreface ? PREFACE : reader.take(PREFACE.length);
      if (preface === undefined) return undefined;
      if (!preface.equals(PREFACE)) throw new Error("it uses neither gRPC nor Quorate's frame protocol");
      hasPreface = true;
      const frame = reader.next(transportBounds.peerHelloBytesMax);
      return frame && metadataOf(frame);
    };
    const request = () => {
      const frame = reader.next(bounds.grpcMessageBytesMax);
      return frame && codec.decode(frame);
    };
    socket.on("data", (chunk: Buffer) => {
      reader.add(chunk);
      if (exchange === undefined) {
        const metadata = read(hello);
        if (metadata === undefined) return;
        exchange = this.#begin(incoming(socket, caller, metadata));
        if (exchange === undefined) return;
      }
      if (performance.now() - ackedAtMs >= ACK_INTERVAL_MS) sendAck();
      for (let next = read(request); next !== undefined; next = read(request)) {
        if (next.messages.length > 0) exchange.receive(next);
        else sendAck();
      }
    });
    this.#sockets.add(socket);
    // Errors are handled by the "close" event that follows.
    socket.on("error", () => undefined);
    socket.once("end", () => socket.destroy());
    socket.once("close", () => {
      clearTimeout(silence);
      this.#sockets.delete(socket);
      exchange?.end();
    });
    socket.resume();
  }

  close(): void {
    for (const socket of this.#sockets) socket.destroy();
  }
}

function incoming(socket: Socket | TLSSocket, caller: string, metadata: Metadata): IncomingExchange {
  return {
    metadata,
    getPeer: () => caller,
    getAuthContext: () => {
      const certificate = "getPeerCertificate" in socket ? socket.getPeerCertificate() : undefined;
      // Without a certificate, Node.js gives an empty object.
      return certificate?.raw === undefined ? {} : { sslPeerCertificate: certificate };
    },
    // No reason is sent here, since the caller also gets it on its gRPC stream.
    finish: () => socket.destroy(),
  };
}

/** Parses a metadata frame. @throws Error unless it is a JSON object of valid gRPC metadata. */
function metadataOf(frame: Buffer): Metadata {
  const metadata = new Metadata();
  for (const [key, value] of Object.entries(JSON.parse(frame.toString()))) metadata.set(key, String(value));
  return metadata;
}
