import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { Transform, type TransformCallback } from "node:stream";

/** Passes everything on after a while, like a long way: what is on it is not limited. */
class Delay extends Transform {
  readonly #delayMs: number;

  constructor(delayMs: number) {
    super();
    this.#delayMs = delayMs;
  }

  override _transform(chunk: Buffer, _encoding: BufferEncoding, taken: TransformCallback): void {
    setTimeout(() => this.push(chunk), this.#delayMs);
    taken();
  }

  override _flush(done: TransformCallback): void {
    setTimeout(done, this.#delayMs);
  }
}

/**
 * Carries the connections that one node dials to another, which can be cut independently of those dialed
 * back.
 */
export class PeerProxy implements Disposable {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #blocked = false;
  #chunkBytesMax = Number.POSITIVE_INFINITY;

  /**
   * Listens on `port` of this machine, 0 for any, and forwards everything to `targetPort`, each way `delayMs`
   * later.
   */
  constructor(port: number, targetPort: number, delayMs = 0) {
    this.#server = createServer((dialer) => {
      this.#keep(dialer);
      // Like a firewall that drops packets: the connection is accepted, but nothing is forwarded.
      if (this.#blocked) {
        dialer.pause();
        return;
      }
      const target = connect(targetPort, "127.0.0.1");
      this.#keep(target);
      dialer.on("close", () => target.destroy());
      target.on("close", () => dialer.destroy());
      if (delayMs === 0) {
        dialer.pipe(this.#narrowing()).pipe(target);
        target.pipe(dialer);
        return;
      }
      for (const socket of [dialer, target]) socket.setNoDelay(true);
      dialer.pipe(new Delay(delayMs)).pipe(target);
      target.pipe(new Delay(delayMs)).pipe(dialer);
    });
    this.#server.listen(port, "127.0.0.1");
  }

  /** Where it listens: for port 0, once that is known. */
  async port(): Promise<number> {
    if (!this.#server.listening) await once(this.#server, "listening");
    const address = this.#server.address();
    return typeof address === "object" && address !== null ? address.port : 0;
  }

  /** Forwards chunks until one is too large, and none after that. */
  #narrowing(): Transform {
    let hangs = false;
    return new Transform({
      transform: (chunk: Buffer, _encoding, taken) => {
        hangs ||= chunk.length > this.#chunkBytesMax;
        taken(null, hangs ? undefined : chunk);
      },
    });
  }

  /** Like a wrong MTU, until `open`: a connection hangs once its dialer sends more than this at once. */
  narrow(chunkBytesMax: number): void {
    this.#chunkBytesMax = chunkBytesMax;
  }

  #keep(socket: Socket): void {
    this.#sockets.add(socket);
    socket.on("error", () => undefined);
    socket.on("close", () => this.#sockets.delete(socket));
  }

  /** Resets the connections; new ones are accepted but not forwarded until `open`. */
  cut(): void {
    this.#blocked = true;
    this.#reset();
  }

  /** Stops forwarding, for existing and new connections, until `open`; neither side is notified. */
  freeze(): void {
    this.#blocked = true;
    for (const socket of this.#sockets) {
      socket.unpipe();
      socket.pause();
    }
  }

  /** Forwards new connections again. Whatever was swallowed is lost. */
  open(): void {
    this.#blocked = false;
    this.#chunkBytesMax = Number.POSITIVE_INFINITY;
    this.#reset();
  }

  #reset(): void {
    for (const socket of [...this.#sockets]) socket.destroy();
  }

  [Symbol.dispose](): void {
    this.#server.close();
    this.#reset();
  }
}
