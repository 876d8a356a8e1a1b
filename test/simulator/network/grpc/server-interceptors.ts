/** The sending side of a call, which is all that the server's interceptors change. */
interface Sending {
  sendMessage(message: unknown, sent?: () => void): void;
}

interface Method {
  readonly responseStream: boolean;
}

export type ServerInterceptor = (method: Method, call: Sending) => Sending;

/** Passes each response on to the next interceptor. */
export class ServerInterceptingCall implements Sending {
  readonly #next: Sending;

  constructor(next: Sending) {
    this.#next = next;
  }

  sendMessage(message: unknown, sent?: () => void): void {
    this.#next.sendMessage(message, sent);
  }
}

/** Makes everything that a handler writes to `call` pass through the interceptors. */
export function intercept(
  call: { write(message: unknown, sent?: () => void): boolean },
  method: Method,
  interceptors: readonly ServerInterceptor[] = [],
): void {
  for (const interceptor of interceptors) {
    const sending = interceptor(method, { sendMessage: call.write.bind(call) });
    call.write = (message, sent) => {
      sending.sendMessage(message, sent);
      return true;
    };
  }
}
