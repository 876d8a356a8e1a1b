import type { Message } from "@bufbuild/protobuf";
import type { Written } from "@quorate/proto";
import { LongResponse } from "./long-response.js";

/** A response that is ready to send. A long response is already encoded. */
export type Ready = Written<Message> | Buffer;

/** What a stream sends, in order: a response, or its end. */
interface Sending {
  readonly response: Written<Message> | LongResponse | undefined;
  /** The next response waits until a returned promise resolves. */
  readonly send: (ready: Ready | undefined) => unknown;
}

/** Keeps a stream's responses in order, although a long one takes several event-loop iterations to encode. */
export class OrderedResponses {
  readonly #written: (response: LongResponse) => Promise<Buffer>;
  readonly #failed: (thrown: unknown) => void;
  /** Queued responses. The first is currently being encoded. */
  #waiting: Sending[] = [];

  /** `failed` is called if a response could not be written; then nothing more is sent. */
  constructor(written: (response: LongResponse) => Promise<Buffer>, failed: (thrown: unknown) => void) {
    this.#written = written;
    this.#failed = failed;
  }

  /** Calls `send` after all earlier responses are sent. */
  add(response: Written<Message> | LongResponse, send: (ready: Ready) => void): void {
    this.#add({ response, send: (ready) => ready !== undefined && send(ready) });
  }

  /** Calls `send` after all earlier responses, and holds back later ones until it has finished. */
  addStreamed(send: () => Promise<void>): void {
    if (this.#waiting.push({ response: undefined, send }) === 1) void this.#sendAll();
  }

  /** Calls `end` when all responses were sent. */
  end(end: () => void): void {
    this.#add({ response: undefined, send: end });
  }

  /** Stops sending. Called when the stream has closed. */
  close(): void {
    this.#waiting = [];
  }

  #add(sending: Sending): void {
    if (this.#waiting.length === 0 && !(sending.response instanceof LongResponse))
      sending.send(sending.response);
    else if (this.#waiting.push(sending) === 1) void this.#sendAll();
  }

  async #sendAll(): Promise<void> {
    const waiting = this.#waiting;
    for (let next = waiting[0]; next !== undefined && waiting === this.#waiting; next = waiting[0]) {
      const { response, send } = next;
      try {
        const ready = response instanceof LongResponse ? await this.#written(response) : response;
        if (waiting !== this.#waiting) return;
        const sending = send(ready);
        if (sending instanceof Promise) await sending;
        waiting.shift();
      } catch (thrown) {
        if (waiting !== this.#waiting) return;
        this.close();
        this.#failed(thrown);
      }
    }
  }
}
