import { onAbort } from "./abort-listeners.ts";

/**
 * An async generator whose `return()` takes effect while it is waiting. A native generator handles `return()`
 * only at its next `yield`, which may never come. Here, both `return()` and the caller's `signal` abort the
 * signal that is passed to `run`.
 */
export function interruptible<T>(
  run: (signal: AbortSignal) => AsyncGenerator<T, void, undefined>,
  signal?: AbortSignal,
): AsyncGenerator<T, void, undefined> {
  return new InterruptibleGenerator(run, signal);
}

class InterruptibleGenerator<T> implements AsyncGenerator<T, void, undefined> {
  readonly #stop = new AbortController();
  readonly #values: AsyncGenerator<T, void, undefined>;
  readonly #signal: AbortSignal | undefined;
  #forget: (() => void) | undefined;
  #hasLeft = false;

  constructor(run: (signal: AbortSignal) => AsyncGenerator<T, void, undefined>, signal?: AbortSignal) {
    this.#values = run(this.#stop.signal);
    this.#signal = signal;
  }

  async next(): Promise<IteratorResult<T, void>> {
    if (this.#hasLeft) return { done: true, value: undefined };
    this.#listen();
    try {
      const result = await this.#values.next();
      if (result.done === true) this.#forget?.();
      return result;
    } catch (error) {
      this.#forget?.();
      // After `return()`, ignore the error that the interruption caused.
      if (this.#hasLeft) return { done: true, value: undefined };
      throw error;
    }
  }

  async return(): Promise<IteratorResult<T, void>> {
    this.#leave();
    // Ignore errors from the interrupted generator.
    await this.#values.return().catch(() => undefined);
    return { done: true, value: undefined };
  }

  async throw(error: unknown): Promise<IteratorResult<T, void>> {
    this.#leave();
    return this.#values.throw(error);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #leave(): void {
    this.#hasLeft = true;
    this.#forget?.();
    this.#stop.abort();
  }

  /** Called with the first `next()`, so that a generator that is never iterated adds no listener. */
  #listen(): void {
    const signal = this.#signal;
    if (signal === undefined || this.#forget !== undefined) return;
    if (signal.aborted) this.#stop.abort(signal.reason);
    this.#forget = onAbort(signal, () => this.#stop.abort(signal.reason));
  }
}
