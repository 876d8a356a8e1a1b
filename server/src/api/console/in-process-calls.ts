import { EventEmitter } from "node:events";
import { type DescMessage, fromBinary, fromJson, type JsonValue, toJson } from "@bufbuild/protobuf";
import { type handleUnaryCall, Metadata, type MethodDefinition } from "@grpc/grpc-js";
import { isWireErrorCode, metadataNames } from "@quorate/proto";
import { RequestError } from "../../operations/errors.js";
import type { ServiceServer } from "../grpc/guarded-server.js";

type Method = MethodDefinition<unknown, unknown>;
type Handler = handleUnaryCall<unknown, unknown>;

/** Who asks, and from where. */
export interface Asker {
  /** A token of a user; undefined for none. */
  readonly token: string | undefined;
  /** host:port of the browser. */
  readonly address: string;
  /** Common name of the certificate that the browser showed; undefined for none. */
  readonly certificateName: string | undefined;
}

/** A call of the protocol: its path and the messages that it takes and gives. */
export interface DescribedCall {
  readonly path: string;
  readonly input: DescMessage;
  readonly output: DescMessage;
}

/**
 * The unary calls of this node, made without a connection, in the JSON of protocol buffers. They pass the
 * same guard as those of the client port, so the same rights, limits and audit hold.
 */
export class InProcessCalls implements ServiceServer {
  readonly #calls = new Map<string, { readonly method: Method; readonly handler: Handler }>();

  addService(...[service, implementation]: Parameters<ServiceServer["addService"]>): void {
    for (const [name, handler] of Object.entries(implementation)) {
      const method = service[name];
      if (method === undefined || method.requestStream || method.responseStream) continue;
      this.#calls.set(method.path, { method, handler: handler as Handler });
    }
  }

  /** Rejects with a RequestError. */
  make({ path, input, output }: DescribedCall, given: JsonValue, asker: Asker): Promise<JsonValue> {
    const call = this.#calls.get(path);
    if (call === undefined) {
      return Promise.reject(new RequestError("UNAVAILABLE", "this node is starting: try again"));
    }
    const { method, handler } = call;
    const request = requestFrom(input, given);
    return new Promise((resolve, reject) => {
      const caller = new InProcessCall(request, asker);
      handler(caller as unknown as Parameters<Handler>[0], (error, answer) => {
        try {
          if (error !== null) reject(problemFrom(error));
          // The bytes lie in a buffer that the next answer will use.
          else resolve(toJson(output, fromBinary(output, method.responseSerialize(answer))));
        } catch (thrown) {
          reject(thrown);
        } finally {
          caller.emit("cancelled");
        }
      });
    });
  }
}

/** What the handlers of unary calls use of a call of grpc-js. */
class InProcessCall extends EventEmitter {
  readonly cancelled = false;
  readonly metadata = new Metadata();
  readonly request: unknown;
  readonly #asker: Asker;

  constructor(request: unknown, asker: Asker) {
    super();
    this.request = request;
    this.#asker = asker;
    if (asker.token !== undefined) this.metadata.set("authorization", `Bearer ${asker.token}`);
  }

  getPeer(): string {
    return this.#asker.address;
  }

  getAuthContext(): object {
    const { certificateName } = this.#asker;
    return certificateName === undefined ? {} : { sslPeerCertificate: { subject: { CN: certificateName } } };
  }

  /** Headers of an answer are for clients that keep to one history. */
  sendMetadata(): void {}
}

function requestFrom(input: DescMessage, given: JsonValue): unknown {
  try {
    return fromJson(input, given);
  } catch (thrown) {
    const message = thrown instanceof Error ? thrown.message : String(thrown);
    throw new RequestError("INVALID_ARGUMENT", message);
  }
}

function problemFrom(error: Parameters<Parameters<Handler>[1]>[0]): RequestError {
  const code = error?.metadata?.get(metadataNames.error)[0]?.toString() ?? "";
  const [retryAfterMs] = error?.metadata?.get("grpc-retry-pushback-ms").map(Number) ?? [];
  const message = error?.details ?? "the call failed";
  return new RequestError(isWireErrorCode(code) ? code : "INTERNAL", message, 0, retryAfterMs);
}
