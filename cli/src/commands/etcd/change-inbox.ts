import { bytesOf } from "./change-batches.ts";
import type { EtcdChange, EtcdChanges } from "./etcd-watch.ts";

/** The maximum number and size of buffered changes. Reading from the watch pauses at either limit. */
const WAITING_MAX = 100_000;
const WAITING_BYTES_MAX = 268_435_456;

/** Reads a watch in the background and buffers its changes until they are consumed. */
export class ChangeInbox<Watch extends AsyncIterable<EtcdChanges>> {
  readonly watch: Watch;
  #received: EtcdChanges[] = [];
  #count = 0;
  #bytes = 0;
  #failure: { readonly error: unknown } | undefined;
  #wake = (): void => undefined;
  #taken = (): void => undefined;

  constructor(watch: Watch) {
    this.watch = watch;
    void this.#read();
  }

  /** Returns the changes received since the last call. @throws the watch's error if it has failed. */
  take(): EtcdChanges[] {
    if (this.#failure !== undefined) throw this.#failure.error;
    const received = this.#received;
    this.#received = [];
    this.#count = 0;
    this.#bytes = 0;
    this.#taken();
    return received;
  }

  /** The oldest change that has not been taken. */
  get next(): EtcdChange | undefined {
    return this.#received.find(({ changes }) => changes.length > 0)?.changes[0];
  }

  /** Resolves when changes are available, or after `waitMs`. */
  async wait(waitMs: number, signal?: AbortSignal): Promise<void> {
    if (this.#received.length > 0 || this.#failure !== undefined || signal?.aborted === true) return;
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", wake);
        resolve();
      };
      const timer = setTimeout(wake, waitMs);
      signal?.addEventListener("abort", wake);
      this.#wake = wake;
    });
  }

  async #read(): Promise<void> {
    try {
      for await (const received of this.watch) {
        this.#received.push(received);
        this.#count += received.changes.length;
        this.#bytes += bytesOf(received.changes);
        this.#wake();
        if (this.#count < WAITING_MAX && this.#bytes < WAITING_BYTES_MAX) continue;
        await new Promise<void>((resolve) => {
          this.#taken = resolve;
        });
      }
    } catch (error) {
      this.#failure = { error };
      this.#wake();
    }
  }
}
