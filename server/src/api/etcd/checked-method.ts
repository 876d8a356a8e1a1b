import type { Message } from "@bufbuild/protobuf";
import type { Call } from "../../operations/calls.ts";
import type { Client } from "../../operations/origin.ts";
import type { EtcdError } from "./errors.ts";
import type { EtcdStream, StreamMethod, UnaryMethod } from "./method.ts";
import { toEtcdError } from "./serving.ts";

/** Throws to reject a request before its method sees it. */
export type RequestCheck = (request: Message, client: Client, call: Call) => void;

/** Monitors an open stream, and may call `end` later. Returns the function that stops monitoring. */
export type StreamMonitor = (
  stream: Pick<EtcdStream<never>, "caller" | "needsLeader">,
  end: (error: EtcdError) => void,
) => () => void;

/**
 * Wraps a method so that it checks each request. As in etcd, a rejected request ends its whole stream. Once
 * a stream has ended, its handler is closed and receives nothing more.
 */
export function checked(
  method: UnaryMethod | StreamMethod,
  check: RequestCheck,
  monitors: readonly StreamMonitor[],
): UnaryMethod | StreamMethod {
  if ("serve" in method) {
    return {
      ...method,
      serve(request, client) {
        check(request, client, method.call);
        return method.serve(request, client);
      },
    };
  }
  return {
    ...method,
    open(stream) {
      const handler = method.open(stream);
      let isClosed = false;
      const closed = (): void => {
        isClosed = true;
        for (const stop of stops) stop();
        handler.closed();
      };
      const end = (error: EtcdError): void => {
        closed();
        stream.end(error);
      };
      const stops = monitors.map((monitor) => monitor(stream, end));
      return {
        request(request) {
          if (isClosed) return;
          try {
            check(request, stream.client, method.call);
          } catch (thrown) {
            return end(toEtcdError(thrown));
          }
          handler.request(request);
        },
        finished: () => void (isClosed || handler.finished()),
        closed,
      };
    },
  };
}
