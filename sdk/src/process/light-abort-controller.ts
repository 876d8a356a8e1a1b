/** The signal of a {@link LightAbortController}. */
class LightAbortSignal extends EventTarget implements AbortSignal {
  aborted = false;
  reason: unknown;
  readonly onabort = null;

  throwIfAborted(): void {
    if (this.aborted) throw this.reason;
  }
}

/**
 * An AbortController for hot paths. Node.js makes each of its own signals transferable, which costs more than
 * sending a request. Only the SDK's code may receive this signal: `fetch` and `AbortSignal.any` reject it.
 */
export class LightAbortController implements AbortController {
  readonly signal = new LightAbortSignal();

  abort(reason?: unknown): void {
    const { signal } = this;
    if (signal.aborted) return;
    signal.aborted = true;
    signal.reason = reason;
    signal.dispatchEvent(new Event("abort"));
  }
}
