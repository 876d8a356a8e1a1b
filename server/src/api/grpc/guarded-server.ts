import {
  type handleBidiStreamingCall,
  type handleUnaryCall,
  type Metadata,
  type MethodDefinition,
  type Server,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type StatusObject,
  type sendUnaryData,
  status,
} from "@grpc/grpc-js";
import { metadataNames } from "#proto";
import { bounds } from "../../bounds.ts";
import type { Failure } from "../../node/failure.ts";
import { type Caller, isCaller, nobody } from "../../operations/auth/callers.ts";
import type { Credentials } from "../../operations/auth/credentials.ts";
import type { Guard } from "../../operations/auth/guard.ts";
import { type Call, isOperation } from "../../operations/calls.ts";
import { outcomeOf, type Problem, problemOf } from "../../operations/errors.ts";
import { type Limiter, unlimited } from "../../operations/limits/limiters.ts";
import { withApplication } from "../../operations/load-source.ts";
import { type Client, RequestClient } from "../../operations/origin.ts";
import type { CallWithCredentials } from "./credentials.ts";
import { tooManyFields, withFieldLimit } from "./field-limit.ts";

/** The part of a gRPC server that adds services. */
export type ServiceServer = Pick<Server, "addService">;

type UnaryCall = ServerUnaryCall<object, unknown>;
type Unary = handleUnaryCall<object, unknown>;
type Method = Pick<MethodDefinition<unknown, unknown>, "responseSerialize">;
type Stream = handleBidiStreamingCall<unknown, unknown>;

const CALLER = Symbol("caller");
const CLIENT = Symbol("client");

/**
 * Call metadata with the admitted caller attached. A WeakMap is avoided: the client references its call, so
 * V8 would promote every call to the old generation.
 */
interface Admitted extends Metadata {
  [CALLER]?: Caller;
  [CLIENT]?: Client;
}

/** Returns the caller's identity for a call admitted by a guarded server. */
export function callerOf({ metadata }: { readonly metadata: Admitted }): Caller {
  return metadata[CALLER] ?? nobody;
}

/**
 * Returns the client of a unary call admitted by a guarded server. The client also counts as gone once the
 * call's deadline has passed.
 */
export function clientOf(call: { readonly metadata: Admitted; readonly cancelled: boolean }): Client {
  return call.metadata[CLIENT] ?? new RequestClient(callerOf(call), "", unlimited, () => call.cancelled);
}

function clientFor(call: UnaryCall, caller: Caller, address: string, limiter: Limiter): Client {
  const onEnd = (ended: () => void): void => void call.once("cancelled", ended);
  return new RequestClient(caller, address, limiter, () => call.cancelled, onEnd);
}

function userAgentOf({ metadata }: { readonly metadata: Metadata }): string | undefined {
  return metadata.get("user-agent")[0]?.toString();
}

function attachCaller(metadata: Admitted, caller: Caller, client?: Client): void {
  metadata[CALLER] = caller;
  if (client !== undefined) metadata[CLIENT] = client;
}

type AdmittedCall = CallWithCredentials & { readonly cancelled: boolean };

/** The protocol-specific parts of call admission. */
export interface GuardedProtocol {
  /** The access rules of each method, by gRPC path. */
  readonly calls: ReadonlyMap<string, Call>;
  /** Extracts a call's credentials. */
  readonly credentialsOf: (call: CallWithCredentials) => Credentials;
  /** Converts a problem to the protocol's gRPC status. The `quorate-error` metadata holds the code. */
  readonly toError: (problem: Problem) => StatusObject;
  /** Repeats an admission that has failed with NO_QUORUM, for a protocol whose clients do not retry. */
  readonly readmit?: (call: AdmittedCall, attempt: () => Promise<Caller>) => Promise<Caller>;
  /** Overrides `toError` for a stream that is not admitted. */
  readonly toStreamError?: (problem: Problem, call: { readonly metadata: Metadata }) => StatusObject;
}

/**
 * Wraps a server so that only admitted calls reach their service.
 * @throws Error if a service has a method that is missing from the protocol's call table.
 */
export function guardedServer(server: ServiceServer, guard: Guard, protocol: GuardedProtocol): ServiceServer {
  const guardedCalls = new GuardedCalls(guard, protocol);
  const { calls } = protocol;
  return {
    addService: (service, implementation) => {
      const methods = { ...service };
      const guarded = Object.entries(implementation).map(([name, handler]) => {
        const method = service[name];
        const call = calls.get(method?.path ?? "");
        if (method === undefined || call === undefined) throw new Error(`the call ${name} has no definition`);
        const limited = withFieldLimit(method);
        methods[name] = limited;
        if (method.responseStream) return [name, guardedCalls.stream(handler, call)];
        if (call.isLimited) methods[name] = { ...limited, responseSerialize: handOver };
        return [name, guardedCalls.unary(handler, method, call)];
      });
      server.addService(methods, Object.fromEntries(guarded));
    },
  };
}

/** A serialized response. */
interface EncodedResponse {
  readonly bytes: Buffer;
  /** Called when the response is queued for the client; never if the client has disconnected. */
  readonly held: () => void;
}

/**
 * The response serializer, which also marks the response as queued. gRPC calls it only if the client is still
 * connected, and before it reports the end of the call.
 */
function handOver({ bytes, held }: EncodedResponse): Buffer {
  held();
  return bytes;
}

const responseDropped: Failure = {
  kind: "failure",
  code: "OUTCOME_UNKNOWN",
  message:
    "the response was dropped because this node holds too many unread responses: the change may have been applied",
};

class GuardedCalls {
  readonly #guard: Guard;
  readonly #credentialsOf: GuardedProtocol["credentialsOf"];
  readonly #toError: GuardedProtocol["toError"];
  readonly #readmit: GuardedProtocol["readmit"];
  readonly #toStreamError: NonNullable<GuardedProtocol["toStreamError"]>;

  constructor(guard: Guard, { credentialsOf, readmit, toError, toStreamError = toError }: GuardedProtocol) {
    this.#guard = guard;
    this.#credentialsOf = credentialsOf;
    this.#toError = toError;
    this.#readmit = readmit;
    this.#toStreamError = toStreamError;
  }

  #admit(
    call: AdmittedCall,
    row: Call,
    address: string,
    request: object | "stream",
    done: (caller: Caller | Problem) => void,
  ): void {
    const credentials = this.#credentialsOf(call);
    this.#guard.admit(row, credentials, address, request, (caller) => {
      if (isCaller(caller) || caller.code !== "NO_QUORUM" || this.#readmit === undefined || call.cancelled) {
        done(caller);
        return;
      }
      const attempt = (): Promise<Caller> =>
        outcomeOf((decided) => this.#guard.admit(row, credentials, address, request, decided));
      this.#readmit(call, attempt).then(done, (thrown: unknown) => done(problemOf(thrown)));
    });
  }

  unary(handler: unknown, method: Method, row: Call): Unary {
    const tracked = isOperation(row) ? (handler as Unary) : this.#tracked(handler as Unary, row);
    // Turns a handler's exception into the call's error. The handler often runs after asynchronous
    // authentication, where nothing else would catch it.
    const serve: Unary = (call, callback) => {
      try {
        if (call.request === tooManyFields) callback(this.#toError(tooManyFields));
        else tracked(call, callback);
      } catch (thrown) {
        callback(this.#toError(problemOf(thrown)));
      }
    };
    if (row.policy === "open") {
      return (call, callback) => {
        attachCaller(call.metadata, nobody, clientFor(call, nobody, call.getPeer(), unlimited));
        serve(call, callback);
      };
    }
    return (call: UnaryCall, callback: sendUnaryData<unknown>) => {
      // gRPC no longer knows the address once the client is gone.
      const address = call.getPeer();
      this.#admit(call, row, address, call.request, (caller) => {
        if (!isCaller(caller)) {
          callback(this.#toError(caller));
          return;
        }
        const { user } = caller;
        const limiter = row.isLimited ? this.#guard.callers.limiters.of(user, address) : unlimited;
        attachCaller(
          call.metadata,
          caller,
          clientFor(call, withApplication(caller, userAgentOf(call)), address, limiter),
        );
        const reply: typeof callback = (error, ...rest) => callback(this.#errorFor(call, error), ...rest);
        if (row.isLimited) this.#serveWithinMemory(call, row, method, limiter, reply, serve);
        else serve(call, reply);
      });
    };
  }

  /** Counts and audits an RPC that `Operations` does not serve, such as user or member administration. */
  #tracked(handler: Unary, row: Call): Unary {
    return (call, callback) => {
      const end = this.#guard.track(row, clientOf(call), call.request);
      if (typeof end !== "function") {
        callback(this.#toError(end));
        return;
      }
      const done: typeof callback = (error, ...response) => {
        const code = error && "metadata" in error && error.metadata?.get(metadataNames.error)[0];
        end(error === null ? undefined : String(code || "INTERNAL"), response[0]);
        callback(error, ...response);
      };
      try {
        handler(call, done);
      } catch (thrown) {
        done(this.#toError(problemOf(thrown)));
      }
    };
  }

  /**
   * The error to send to the client. If the call was denied as anonymous but this node has since identified
   * the caller, the error is retryable.
   */
  #errorFor(
    call: UnaryCall,
    error: Parameters<sendUnaryData<unknown>>[0],
  ): Parameters<sendUnaryData<unknown>>[0] {
    const isDenied =
      error?.code === status.PERMISSION_DENIED && callerOf(call).user === "" && !call.cancelled;
    if (!isDenied) return error;
    const problem = this.#guard.callers.problemOfAnonymous(this.#credentialsOf(call));
    return problem === undefined ? error : this.#toError(problem);
  }

  /**
   * Serves a call, and sends the response only if it fits within the user's memory limit for unread
   * responses.
   */
  #serveWithinMemory(
    call: UnaryCall,
    row: Call,
    method: Method,
    limiter: Limiter,
    callback: sendUnaryData<unknown>,
    serve: Unary,
  ): void {
    serve(call, (error, value, ...rest) => {
      if (error !== null || call.cancelled) callback(error, null, ...rest);
      else this.#respond(call, row, method, limiter, value, callback);
    });
  }

  #respond(
    call: UnaryCall,
    row: Call,
    { responseSerialize }: Method,
    limiter: Limiter,
    value: unknown,
    callback: sendUnaryData<unknown>,
  ): void {
    // This buffer is reused for the next message: gRPC copies it within the callback below.
    let bytes: Buffer;
    try {
      bytes = responseSerialize(value);
    } catch (thrown) {
      callback(this.#toError(problemOf(thrown)));
      return;
    }
    // A read has already counted its response.
    const { memory, address } = clientOf(call);
    if (bytes.length > bounds.unreadSmallBytes && memory?.isCounted === false) {
      const reservation = limiter.takeAnyMemory(address, bytes.length);
      if ("kind" in reservation) {
        callback(this.#toError(row.changes ? responseDropped : reservation));
        return;
      }
      memory.keep(reservation);
    }
    const held = (): void => {
      limiter.hold();
      // gRPC emits "cancelled" at the end of every call, a successful one too: when the whole response was
      // read.
      call.once("cancelled", () => limiter.end());
    };
    callback(null, { bytes, held } satisfies EncodedResponse);
  }

  /**
   * Ends a stream at a request with too many fields. The handler sees neither that request nor later ones.
   * Returns false if the call's only request exceeds the limit.
   */
  #limitFields(call: ServerDuplexStream<unknown, unknown>): boolean {
    const reject = (): boolean => {
      call.emit("error", this.#toError(tooManyFields));
      return false;
    };
    if ("request" in call) return call.request !== tooManyFields || reject();
    const push = call.push.bind(call);
    call.push = (request: unknown) => {
      if (request !== tooManyFields) return push(request);
      call.push = () => false;
      return reject();
    };
    return true;
  }

  stream(handler: unknown, row: Call): Stream {
    const serve: Stream = (call) => {
      try {
        (handler as Stream)(call);
      } catch (thrown) {
        call.emit("error", this.#toError(problemOf(thrown)));
      }
    };
    return (call: ServerDuplexStream<unknown, unknown>) => {
      if (!this.#limitFields(call)) return;
      const done = (caller: Caller | Problem): void => {
        if (!isCaller(caller)) {
          call.emit("error", this.#toStreamError(caller, call));
          return;
        }
        attachCaller(call.metadata, withApplication(caller, userAgentOf(call)));
        // Skip a call that is already cancelled, because its handler would never see the cancellation.
        if (!call.cancelled) serve(call);
      };
      this.#admit(call, row, call.getPeer(), "stream", done);
    };
  }
}
