import { type ClientDuplexStream, Metadata, type ServiceError, type StatusObject } from "@grpc/grpc-js";
import type { GrpcMethod } from "#proto";
import type { RealStore } from "./real-store.ts";

/** The sending side of a stream to the server. */
export interface UpstreamCall<Request> {
  write(request: Request): void;
  /** Half-closes the stream. The server still executes what it was sent. */
  end(): void;
  cancel(): void;
}

/** Receives what the server sends on a stream. */
interface Listener<Reply> {
  onReply(reply: Reply): void;
  /** Called last, with the error if the stream failed. */
  onEnd(error: StatusObject | undefined): void;
}

/** Forwards a scripted node's calls to the real server. */
export class Upstream {
  /** The history ID that clients see instead of the server's. "" simulates a version without history IDs. */
  historyId: string;
  readonly #store: RealStore;

  constructor(store: RealStore) {
    this.#store = store;
    this.historyId = store.historyId;
  }

  /** Exchanges the two history IDs, so that the server accepts the node's and rejects its own. */
  translate(id: string): string {
    const [own, shown] = [this.#store.historyId, this.historyId];
    if (shown === "") return "";
    return id === own ? shown : id === shown ? own : id;
  }

  unary<Request, Response>(
    { path, requestSerialize, responseDeserialize }: GrpcMethod<Request, Response>,
    request: Request,
    metadata: Metadata,
  ): Promise<{ headers: Metadata | undefined; error: StatusObject | null; response: Response }> {
    return new Promise((resolve) =>
      this.#store.afterChanges(() => {
        let headers: Metadata | undefined;
        this.#store.connection
          .makeUnaryRequest(
            path,
            requestSerialize,
            responseDeserialize,
            request,
            this.#copy(metadata),
            (error, response) => resolve({ headers, error: error && this.#statusOf(error), response }),
          )
          .on("metadata", (received) => {
            headers = this.#copy(received);
          });
      }),
    );
  }

  stream<Request, Reply>(
    { path, requestSerialize, responseDeserialize }: GrpcMethod<Request, Reply>,
    metadata: Metadata,
    { onReply, onEnd }: Listener<Reply>,
  ): UpstreamCall<Request> {
    const store = this.#store;
    const call: ClientDuplexStream<Request, Reply> = store.connection.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      this.#copy(metadata),
    );
    let failure: StatusObject | undefined;
    call.on("data", onReply);
    call.on("error", (error: ServiceError) => {
      failure = this.#statusOf(error);
    });
    // The replies that precede a status may still be buffered when it arrives.
    call.on("status", () => setImmediate(() => onEnd(failure)));
    return {
      write: (request) => store.afterChanges(() => call.writableEnded || call.write(request)),
      end: () => store.afterChanges(() => call.end()),
      cancel: () => call.cancel(),
    };
  }

  #statusOf({ code, details, metadata }: ServiceError): StatusObject {
    return { code, details, metadata: this.#copy(metadata) };
  }

  /** Copies the keys of Quorate's protocol, and leaves out those of the transport. */
  #copy(metadata: Metadata): Metadata {
    const copy = new Metadata();
    for (const [key, value] of Object.entries(metadata.getMap())) {
      const copied = key === "quorate-history" ? this.translate(String(value)) : value;
      if (key.startsWith("quorate-") && copied !== "") copy.set(key, copied);
    }
    return copy;
  }
}
