import type { DescMessage, DescService, Message, MessageShape } from "@bufbuild/protobuf";
import { codecOf } from "./wire/codec.ts";
import type { WireFunctions } from "./wire/functions.ts";
import type { Written } from "./wire/written.ts";

/** A method in the form that grpc-js expects. */
export interface GrpcMethod<Request extends Message = Message, Response extends Message = Message> {
  readonly path: string;
  readonly requestStream: boolean;
  readonly responseStream: boolean;
  /** The descriptor of its requests. */
  readonly requestType: DescMessage;
  readonly requestSerialize: (message: Written<Request>) => Buffer;
  readonly requestDeserialize: (bytes: Buffer) => Request;
  /** Returns a reused buffer (see `Codec.lend`), which is safe because grpc-js copies it immediately. */
  readonly responseSerialize: (message: Written<Response>) => Buffer;
  readonly responseDeserialize: (bytes: Buffer) => Response;
}

/** A service's methods by their local names, typed by the descriptor they come from. */
export type GrpcServiceDefinition<Service extends DescService> = {
  readonly [Name in keyof Service["method"]]: GrpcMethod<
    MessageShape<Service["method"][Name]["input"]>,
    MessageShape<Service["method"][Name]["output"]>
  >;
};

/**
 * Builds the grpc-js definition of a generated service, for servers and clients. `functions` encode and
 * decode its messages, and default to those of Quorate's protocol.
 */
export function grpcServiceDefinition<Service extends DescService>(
  service: Service,
  functions?: Readonly<Record<string, WireFunctions>>,
): GrpcServiceDefinition<Service> {
  const methods: Record<string, GrpcMethod> = {};
  for (const method of service.methods) {
    const streams = method.methodKind;
    const request = codecOf(method.input, functions);
    const response = codecOf(method.output, functions);
    methods[method.localName] = {
      path: `/${service.typeName}/${method.name}`,
      requestStream: streams === "client_streaming" || streams === "bidi_streaming",
      responseStream: streams === "server_streaming" || streams === "bidi_streaming",
      requestType: method.input,
      requestSerialize: request.encode,
      requestDeserialize: request.decode,
      responseSerialize: response.lend,
      responseDeserialize: response.decode,
    };
  }
  return methods as unknown as GrpcServiceDefinition<Service>;
}
