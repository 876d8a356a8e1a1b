import {
  status as grpcStatus,
  InterceptingCall,
  type Interceptor,
  Metadata,
  type StatusObject,
} from "@grpc/grpc-js";
import { statusOf } from "../errors/wire-error.ts";

const PING_PATH = "/quorate.v1.ClusterService/Ping";

/** Provides the current token. */
export interface TokenSource {
  /** Returns the token, or "" if there is none. Rejects with a QuorateError if it cannot be obtained. */
  token(): string | Promise<string>;
  /** Called when a server has rejected this token. */
  rejected?(token: string): void;
}

/** Passes a call's own token to the interceptor. It is not sent. */
const OWN_TOKEN = "quorate-own-token";

/** Makes a call present `token` ("" for none) instead of waiting for the client's, as a login must. */
export function setOwnToken(metadata: Metadata, token: string): void {
  metadata.set(OWN_TOKEN, token);
}

/**
 * Adds the caller's token, if there is one, to every call. A call waits for its token, and is never sent if
 * getting it fails.
 */
export function bearerInterceptor(source: TokenSource): Interceptor {
  return (options, nextCall) => {
    // A ping needs no token, and must not wait for one.
    if (options.method_definition?.path === PING_PATH) return new InterceptingCall(nextCall(options));
    /** Cancels a call that is still waiting for its token, and so has not reached gRPC yet. */
    let end: ((status: StatusObject) => void) | undefined;
    return new InterceptingCall(nextCall(options), {
      start: (metadata, listener, next) => {
        const own = metadata.get(OWN_TOKEN)[0]?.toString();
        metadata.remove(OWN_TOKEN);
        const send = (token: string): void => {
          end = undefined;
          if (token !== "") metadata.set("authorization", `Bearer ${token}`);
          if (source.rejected === undefined || own !== undefined) next(metadata, listener);
          else {
            next(metadata, {
              onReceiveStatus: (status, pass) => {
                if (status.code === grpcStatus.UNAUTHENTICATED) source.rejected?.(token);
                pass(status);
              },
            });
          }
        };
        const token = own ?? source.token();
        if (typeof token === "string") {
          send(token);
          return;
        }
        end = (status) => {
          end = undefined;
          listener.onReceiveStatus(status);
        };
        token.then(
          (given) => {
            if (end !== undefined) send(given);
          },
          (error: unknown) => end?.(statusOf(error)),
        );
      },
      cancel: (next) => {
        end?.({ code: grpcStatus.CANCELLED, details: "cancelled", metadata: new Metadata() });
        next();
      },
    });
  };
}
