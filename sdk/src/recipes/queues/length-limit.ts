import type { QueuePaths } from "#common/recipes/message-queues";
import { isTemporary } from "../../errors/classification.ts";
import { inCall } from "../../errors/in-call.ts";
import { type QuorateError, QuotaExceeded } from "../../errors/quorate-error.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { pause, RETRY_PAUSE_MS } from "../../process/retry.ts";
import { timeLeft } from "../../process/time-left.ts";
import { within } from "../../process/timeout.ts";
import type { SubtreeStat } from "../../space/space.ts";

/** The client method that measures a queue. */
export interface MeasuringClient {
  stat(path: string, options?: CallOptions): Promise<SubtreeStat>;
}

/** Keeps a sender within the `lengthMax` of a queue, without measuring the queue for each message. */
export class LengthLimit {
  readonly #client: MeasuringClient;
  readonly #paths: QueuePaths;
  readonly #lengthMax: number;
  readonly #requestTimeoutMs: number;
  /** How many messages may be sent before the length is measured again. */
  #credit = 0;
  /** Set while a read of the queue's length is in flight. */
  #measuring: Promise<void> | undefined;
  /** Why the last measurement failed. */
  #lastError: QuorateError | undefined;

  constructor(client: MeasuringClient, paths: QueuePaths, lengthMax: number, requestTimeoutMs: number) {
    this.#client = client;
    this.#paths = paths;
    this.#lengthMax = lengthMax;
    this.#requestTimeoutMs = requestTimeoutMs;
  }

  /** Admits messages in the order in which they are sent. Resolves with the time left for the send itself. */
  async admit({ signal, timeoutMs = this.#requestTimeoutMs }: CallOptions): Promise<number> {
    const left = timeLeft({ timeoutMs });
    let isWaiting = true;
    const admit = async (): Promise<void> => {
      while (this.#credit === 0 || this.#measuring !== undefined) {
        this.#measuring ??= this.#measure().finally(() => {
          this.#measuring = undefined;
        });
        try {
          await this.#measuring;
        } catch (error) {
          if (!isTemporary(error)) throw error;
        }
        if (!isWaiting) return;
      }
      this.#credit -= 1;
    };
    try {
      await within(admit(), "queue.send", { signal, timeoutMs }, timeoutMs, () => this.#lastError);
    } finally {
      isWaiting = false;
    }
    return left().timeoutMs ?? timeoutMs;
  }

  /** Measures the queue's length, then admits a tenth of the remaining capacity before measuring again. */
  async #measure(): Promise<void> {
    // Half the default timeout, so that a sender with the default timeout still gets the underlying error.
    const timeoutMs = Math.max(1, this.#requestTimeoutMs / 2);
    const stat = this.#client.stat(this.#paths.messages, { timeoutMs });
    const { keys } = await inCall("reading the queue's length", stat).catch(async (error) => {
      this.#lastError = error;
      // Pause inside the shared measurement, so that later senders cannot overtake those that are already
      // waiting.
      if (isTemporary(error)) await pause(RETRY_PAUSE_MS);
      throw error;
    });
    this.#lastError = undefined;
    const capacity = this.#lengthMax - keys;
    if (capacity <= 0) {
      const message = `queue ${this.#paths.root} is full: it has ${keys} keys (lengthMax is ${this.#lengthMax})`;
      throw new QuotaExceeded(`${message}: wait until some messages have been processed`);
    }
    this.#credit = Math.ceil(capacity / 10);
  }
}
