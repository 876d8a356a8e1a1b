import type { ServerHttp2Session } from "node:http2";
import type { Socket } from "node:net";
import { Duplex, pipeline, Transform, type TransformCallback } from "node:stream";
import { repairAuthority } from "./authority.ts";
import { PREFACE, parseFrames } from "./frames.ts";

/** Repairs the `:authority` header of each request in the stream. */
class Repair extends Transform {
  #rest = Buffer.alloc(0);
  #hasBegun = false;

  override _transform(chunk: Buffer, _encoding: BufferEncoding, done: TransformCallback): void {
    // A copy, since bytes are changed in place.
    const bytes = Buffer.concat([this.#rest, chunk]);
    let passed = this.#hasBegun ? 0 : PREFACE.length;
    this.#hasBegun = true;
    for (const frame of parseFrames(bytes, passed)) {
      if (frame !== undefined) repairAuthority(bytes, frame);
      passed = frame?.to ?? bytes.length;
    }
    this.#rest = bytes.subarray(passed);
    done(null, bytes.subarray(0, passed));
  }
}

/** Wraps a connection, including the bytes already `read`, so that its requests have valid authorities. */
export function repairedConnection(socket: Socket, read: Buffer): Duplex {
  const repair = new Repair();
  repair.write(read);
  pipeline(socket, repair, () => undefined);
  // @ts-expect-error Node.js documents a pair of its own streams, but its types list only web streams.
  const connection = Duplex.from({ readable: repair, writable: socket });
  const { remoteAddress, remotePort } = socket;
  callers.set(connection, { remoteAddress, remotePort });
  setImmediate(() => {
    if (!callers.has(connection) || connection.destroyed) return;
    // Close the connection, because rate limits and auditing need the client's address. Do not throw: that
    // would let a client crash the server.
    process.emitWarning("unsupported version of Node.js: an HTTP/2 session has no socket.stream");
    socket.destroy();
  });
  return connection;
}

/** Holds the client address of each repaired connection until it is copied to the HTTP/2 session. */
const callers = new WeakMap<object, Pick<Socket, "remoteAddress" | "remotePort">>();

/**
 * Gives the session of a repaired connection its client's address: Node.js takes addresses only from sockets.
 * This reads the private member `stream` of Node.js's socket wrapper. A connection that it does not find is
 * closed, with a warning.
 */
export function setClientAddress(session: ServerHttp2Session): void {
  // `session.socket` is a proxy, but its chainable methods return the underlying socket.
  const socket = session.socket.on("error", () => undefined);
  const connection: object = Object(Reflect.get(socket, "stream"));
  const caller = callers.get(connection);
  callers.delete(connection);
  for (const [name, value] of Object.entries(caller ?? {})) Object.defineProperty(socket, name, { value });
}
