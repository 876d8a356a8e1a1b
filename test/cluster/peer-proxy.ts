import { type Flow, TcpProxy } from "#testing/network";

/**
 * Injects faults into one peer link through a `TcpProxy`. It carries only the connections that one node dials
 * to another, so each direction can be cut independently.
 */
export class PeerProxy implements Disposable {
  readonly #proxy: TcpProxy;
  #frozen = false;
  #widen: (() => void) | undefined;

  private constructor(proxy: TcpProxy) {
    this.#proxy = proxy;
  }

  /** Listens on a free local port and forwards to `targetPort`, with a latency of `delayMs` each way. */
  static async start(targetPort: number, delayMs = 0): Promise<PeerProxy> {
    const proxy = await TcpProxy.open(targetPort);
    proxy.disturb({ latencyMs: () => delayMs });
    return new PeerProxy(proxy);
  }

  get port(): number {
    return this.#proxy.port;
  }

  /**
   * Simulates a wrong MTU until `open` is called: a connection hangs once its client sends a chunk larger
   * than `chunkBytesMax`.
   */
  narrow(chunkBytesMax: number): void {
    const hanging = new WeakSet<Flow>();
    this.#widen?.();
    this.#widen = this.#proxy.disturb({
      alter(bytes, flow) {
        if (flow.direction === "outbound" && bytes.length > chunkBytesMax) hanging.add(flow);
        return hanging.has(flow) ? Buffer.alloc(0) : bytes;
      },
    });
  }

  /** Closes the connections; new ones are accepted but not forwarded until `open`. */
  cut(): void {
    this.freeze();
    this.#proxy.drop();
  }

  /** Stops forwarding, for existing and new connections, until `open`; neither side is notified. */
  freeze(): void {
    if (this.#frozen) return;
    this.#frozen = true;
    this.#proxy.hold("outbound");
    this.#proxy.hold("inbound");
  }

  /** Closes existing connections, discarding their buffered data, and resumes forwarding new ones. */
  open(): void {
    this.#proxy.drop();
    this.#widen?.();
    if (!this.#frozen) return;
    this.#frozen = false;
    this.#proxy.release("outbound");
    this.#proxy.release("inbound");
  }

  [Symbol.dispose](): void {
    this.#proxy.close();
  }
}
