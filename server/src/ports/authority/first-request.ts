import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { repairAuthority } from "./authority.ts";
import { ACKNOWLEDGED, type Frame, frameTypes, PREFACE, parseFrames } from "./frames.ts";
import { repairedConnection } from "./repaired-connection.ts";

/** An empty SETTINGS frame. Many clients send no request until they receive one. */
const SETTINGS = Buffer.from([0, 0, 0, frameTypes.settings, 0, 0, 0, 0, 0]);
/** Idle milliseconds before TCP keepalive probes start. */
const ALIVE_MS = 60_000;
/** Maximum number of bytes that a client may send before it acknowledges the server's HTTP/2 settings. */
const BYTES_MAX = 131_072;

/**
 * Hands an HTTP/2 connection on once its first request has arrived. `read` holds the bytes already read.
 *
 * Some versions of etcd's client send an invalid `:authority`: 3.5.0 sends all endpoints, as
 * `#initially=[http://…]`, and 3.4 sends a URL when it queries one node. Node.js rejects such requests before
 * any handler runs, so only these connections are rewritten.
 */
export function awaitRequest(socket: Socket, read: Buffer, pass: (connection: Duplex) => void): void {
  let bytes = read;
  let isGreeted = false;
  const begin = new Begin();
  const look = (): void => {
    const more = socket.read() as Buffer | null;
    if (more !== null) bytes = Buffer.concat([bytes, more]);
    begin.read(bytes);
    const { hasSettings, accepted, request } = begin;
    if (!isGreeted && hasSettings && request === undefined) {
      isGreeted = true;
      socket.setKeepAlive(true, ALIVE_MS);
      socket.write(SETTINGS);
    }
    if (request === undefined) return;
    if (isGreeted && accepted === undefined && request !== "nonsense" && bytes.length < BYTES_MAX) return;
    socket.off("readable", look);
    const isOld = request !== "nonsense" && repairAuthority(bytes, request);
    // Remove the acknowledgement: Node.js did not send those settings, and does not expect it.
    if (accepted !== undefined)
      bytes = Buffer.concat([bytes.subarray(0, accepted.from), bytes.subarray(accepted.to)]);
    if (isOld) pass(repairedConnection(socket, bytes));
    else {
      socket.unshift(bytes);
      pass(socket);
    }
  };
  socket.on("readable", look);
  look();
}

/** Parses a client's first frames. Each is parsed once, however it is fragmented. */
class Begin {
  /** Whether the client has sent its own settings. */
  hasSettings = false;
  /** The client's SETTINGS acknowledgement. */
  accepted: Frame | undefined;
  /** The first frame that calls for a response. */
  request: Frame | "nonsense" | undefined;
  #at = PREFACE.length;

  /** `bytes` holds everything received so far. */
  read(bytes: Buffer): void {
    for (const frame of parseFrames(bytes, this.#at)) {
      if (frame === undefined) {
        this.request ??= "nonsense";
        return;
      }
      this.#at = frame.to;
      if (frame.type === frameTypes.settings) {
        this.hasSettings = true;
        if (frame.flags & ACKNOWLEDGED) this.accepted ??= frame;
      } else if (frame.type !== frameTypes.windowUpdate) this.request ??= frame;
    }
  }
}
