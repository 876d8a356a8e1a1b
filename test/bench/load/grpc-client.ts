import type { Message } from "@bufbuild/protobuf";
import { Client, type ClientDuplexStream, credentials, Metadata } from "@grpc/grpc-js";
import type { GrpcMethod } from "#proto";

/** Maximum message size in bytes. etcd's API returns a whole range in one response. */
const MESSAGE_BYTES_MAX = 268_435_456;

/**
 * A dedicated connection to one Quorate or etcd node. It avoids client library overhead, which would distort
 * the measurement.
 */
export class GrpcClient {
  readonly #client: Client;

  constructor(endpoint: string) {
    this.#client = new Client(endpoint, credentials.createInsecure(), {
      "grpc.max_receive_message_length": MESSAGE_BYTES_MAX,
      // Otherwise clients of the same endpoint would share a connection.
      "grpc.use_local_subchannel_pool": 1,
    });
  }

  /** Rejects if no response arrives within the timeout. */
  call<Request extends Message, Response extends Message>(
    { path, requestSerialize, responseDeserialize }: GrpcMethod<Request, Response>,
    request: Request,
    timeoutMs = Number.POSITIVE_INFINITY,
    metadata = new Metadata(),
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      this.#client.makeUnaryRequest<Request, Response>(
        ...[path, requestSerialize, responseDeserialize, request, metadata],
        { deadline: timeoutMs === Number.POSITIVE_INFINITY ? timeoutMs : Date.now() + timeoutMs },
        (error, response) => (response === undefined ? reject(error) : resolve(response)),
      );
    });
  }

  stream<Request extends Message, Response extends Message>(
    { path, requestSerialize, responseDeserialize }: GrpcMethod<Request, Response>,
    metadata = new Metadata(),
  ): ClientDuplexStream<Request, Response> {
    return this.#client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata);
  }

  close(): void {
    this.#client.close();
  }
}
