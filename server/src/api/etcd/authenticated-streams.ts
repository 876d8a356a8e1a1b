import type { Callers } from "../../operations/auth/callers.js";
import { etcdErrorOf } from "./errors.js";
import type { StreamMethod } from "./method.js";

/**
 * Wraps a method so that its streams end when their credentials become invalid: when the user is deleted, the
 * password changes, or the token is revoked or expires.
 */
export function whileAuthenticated(
  method: StreamMethod,
  callers: Pick<Callers, "whileOpen" | "problemOf">,
): StreamMethod {
  return {
    ...method,
    open(stream) {
      const handler = method.open(stream);
      let isClosed = false;
      const closed = (): void => {
        isClosed = true;
        stopChecking();
        handler.closed();
      };
      const stopChecking = callers.whileOpen(() => {
        const problem = callers.problemOf(stream.caller);
        if (problem === undefined) return;
        closed();
        stream.end(etcdErrorOf(problem));
      });
      return {
        request: (request) => void (isClosed || handler.request(request)),
        finished: () => void (isClosed || handler.finished()),
        closed,
      };
    },
  };
}
