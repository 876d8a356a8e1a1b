import { readFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { connect as connectSecurely } from "node:tls";
import { framed } from "./framing.ts";
import { type Access, tokenHeader } from "./scenario.ts";

/** Length of the header of an HTTP/2 frame, in bytes. */
const FRAME_HEAD = 9;
const DATA = 0;
const HEADERS = 1;
const RST_STREAM = 3;
const SETTINGS = 4;
const PING = 6;
const GOAWAY = 7;
const WINDOW_UPDATE = 8;
/** HTTP/2 frame flags: ACK (for SETTINGS and PING), END_STREAM and END_HEADERS. */
const ACK = 1;
const END_STREAM = 1;
const END_HEADERS = 4;
const WINDOW_MAX = 2 ** 31 - 1;
/** The server's initial connection flow-control window, in bytes. All in-flight requests must fit in it. */
const SERVER_WINDOW = 65_535;

interface Waiting {
  /** Number of response bytes received so far. */
  bytes: number;
  readonly resolve: (bytes: number) => void;
  readonly reject: (error: Error) => void;
}

/**
 * A minimal HTTP/2 client for one unary method. It is nearly as cheap as h2load, but can send a different
 * message in each call. It encodes frames itself, and counts response bytes without decoding them.
 */
export class UnaryConnection {
  readonly #socket: Socket;
  readonly #headers: Buffer;
  readonly #waiting = new Map<number, Waiting>();
  #nextStream = 1;
  /** Bytes received since the last flow-control window update. */
  #receivedBytes = 0;
  #rest: Buffer = Buffer.alloc(0);
  #unsent: Buffer[] = [];

  constructor(endpoint: string, path: string, access?: Access) {
    const [host = "", port] = endpoint.split(":");
    this.#headers = headerBlock(endpoint, path, access);
    this.#socket =
      access === undefined
        ? connect(Number(port), host)
        : connectSecurely(Number(port), host, { ca: readFileSync(access.caFile), ALPNProtocols: ["h2"] });
    this.#socket.setNoDelay(true);
    this.#socket.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    // Use a window large enough that responses never wait for flow control.
    const settings = Buffer.alloc(6);
    settings.writeUInt16BE(4, 0);
    settings.writeUInt32BE(WINDOW_MAX, 2);
    this.#socket.write(frame(SETTINGS, 0, 0, settings));
    this.#socket.write(windowUpdate(WINDOW_MAX - SERVER_WINDOW));
    this.#socket.on("data", (bytes: Buffer) => this.#read(bytes));
    this.#socket.on("error", (error) => this.#fail(error));
    this.#socket.on("close", () => this.#fail(new Error(`${endpoint} closed the connection`)));
  }

  /** Resolves with the size of the response in bytes; 0 for a gRPC error. */
  call(message: Uint8Array): Promise<number> {
    const body = framed(message);
    if (body.length * (this.#waiting.size + 1) > SERVER_WINDOW / 2) {
      return Promise.reject(new Error("more calls than a connection takes at a time"));
    }
    const stream = this.#nextStream;
    this.#nextStream += 2;
    this.#send(frame(HEADERS, END_HEADERS, stream, this.#headers), frame(DATA, END_STREAM, stream, body));
    return new Promise((resolve, reject) => this.#waiting.set(stream, { bytes: 0, resolve, reject }));
  }

  /** Batches the frames of one event-loop iteration into a single write. */
  #send(...frames: Buffer[]): void {
    if (this.#unsent.length === 0) {
      setImmediate(() => {
        this.#socket.write(Buffer.concat(this.#unsent));
        this.#unsent = [];
      });
    }
    this.#unsent.push(...frames);
  }

  #read(bytes: Buffer): void {
    const all = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    let at = 0;
    while (at + FRAME_HEAD <= all.length) {
      const end = at + FRAME_HEAD + all.readUIntBE(at, 3);
      if (end > all.length) break;
      this.#receive(
        all[at + 3] ?? 0,
        all[at + 4] ?? 0,
        all.readUInt32BE(at + 5),
        all.subarray(at + FRAME_HEAD, end),
      );
      at = end;
    }
    this.#rest = all.subarray(at);
  }

  #receive(type: number, flags: number, stream: number, payload: Buffer): void {
    const waiting = this.#waiting.get(stream);
    if (type === DATA) {
      if (waiting !== undefined) waiting.bytes += payload.length;
      this.#receivedBytes += payload.length;
      if (this.#receivedBytes < WINDOW_MAX / 2) return;
      this.#send(windowUpdate(this.#receivedBytes));
      this.#receivedBytes = 0;
    } else if (type === HEADERS && (flags & END_STREAM) !== 0) {
      waiting?.resolve(waiting.bytes);
      this.#waiting.delete(stream);
    } else if ((type === SETTINGS || type === PING) && (flags & ACK) === 0) {
      this.#send(frame(type, ACK, 0, type === PING ? payload : Buffer.alloc(0)));
    } else if (type === RST_STREAM || type === GOAWAY) {
      this.#fail(new Error("the server refused a call"));
    }
  }

  #fail(error: Error): void {
    for (const { reject } of this.#waiting.values()) reject(error);
    this.#waiting.clear();
  }

  close(): void {
    this.#socket.destroy();
  }
}

function windowUpdate(bytes: number): Buffer {
  const increment = Buffer.alloc(4);
  increment.writeUInt32BE(bytes);
  return frame(WINDOW_UPDATE, 0, 0, increment);
}

function frame(type: number, flags: number, stream: number, payload: Buffer): Buffer {
  const head = Buffer.alloc(FRAME_HEAD);
  head.writeUIntBE(payload.length, 0, 3);
  head[3] = type;
  head[4] = flags;
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, payload]);
}

/**
 * Encodes the gRPC request headers in HPACK without the dynamic table, so that every call can reuse the same
 * bytes.
 */
function headerBlock(authority: string, path: string, access: Access | undefined): Buffer {
  const text = (value: string): Buffer => Buffer.from([value.length, ...Buffer.from(value)]);
  return Buffer.concat([
    // ":method: POST" and both schemes are static table entries. The other headers use a literal or
    // indexed name.
    Buffer.from([0x83, access === undefined ? 0x86 : 0x87, 0x04]),
    text(path),
    Buffer.from([0x01]),
    text(authority),
    Buffer.from([0x0f, 0x10]),
    text("application/grpc"),
    Buffer.from([0x00]),
    text("te"),
    text("trailers"),
    ...(access === undefined ? [] : [Buffer.from([0x00]), ...tokenHeader(path, access).map(text)]),
  ]);
}
