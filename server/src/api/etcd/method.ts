import type {
  DescMessage,
  DescMethod,
  DescMethodBiDiStreaming,
  DescMethodServerStreaming,
  DescMethodUnary,
  Message,
  MessageShape,
} from "@bufbuild/protobuf";
import type { Written } from "#proto";
import type { Caller } from "../../operations/auth/callers.ts";
import type { Call, Row } from "../../operations/calls.ts";
import type { Client } from "../../operations/origin.ts";
import type { EncodedMessage } from "../grpc/encoded-message.ts";
import type { ReplyStream } from "../grpc/outflow.ts";
import type { EtcdError } from "./errors.ts";
import type { LongResponse } from "./responses/long-response.ts";

/** A unary method, served over gRPC or the JSON gateway. */
export interface UnaryMethod {
  readonly desc: DescMethodUnary;
  /** The method's access rules. */
  readonly call: Call;
  /** Handles the call. An exception or rejection becomes the call's error. */
  readonly serve: (request: Message, client: Client) => Promise<Written<Message> | LongResponse>;
}

/**
 * Returns a method's access rules, with the name of its native equivalent or, if there is none, its etcd
 * name.
 */
export function callFor({ parent, name }: DescMethod, row: Call | Row): Call {
  return "method" in row ? row : { method: `${parent.typeName}/${name}`, ...row };
}

export function unary<Input extends DescMessage, Output extends DescMessage>(
  desc: DescMethodUnary<Input, Output>,
  call: Call | Row,
  serve: (
    request: MessageShape<Input>,
    client: Client,
  ) => Promise<Written<MessageShape<Output>> | LongResponse>,
): UnaryMethod {
  return { desc, call: callFor(desc, call), serve: serve as unknown as UnaryMethod["serve"] };
}

/** An open streaming call. */
export interface EtcdStream<Reply> extends ReplyStream<Reply | EncodedMessage> {
  readonly client: Client;
  readonly caller: Caller;
  /** Whether the client sent `hasleader`: it wants the stream to end when the node has lost its leader. */
  readonly needsLeader?: boolean;
  /** Whether an `EncodedMessage` must be a line of JSON instead of protobuf. */
  readonly isJson?: boolean;
  /** Ends the stream; the client can still read what was written before. */
  end(error?: EtcdError): void;
}

/** Handles the events of a stream's client side. */
export interface StreamHandler<Request> {
  request(request: Request): void;
  /** The client has half-closed the stream, and still reads responses. */
  finished(): void;
  /** Called when the stream has closed, for any reason. */
  closed(): void;
}

type StreamingDesc<Input extends DescMessage = DescMessage, Output extends DescMessage = DescMessage> =
  DescMethodBiDiStreaming<Input, Output> | DescMethodServerStreaming<Input, Output>;

/** A streaming method. A server-streaming call delivers its single request like the first of a stream. */
export interface StreamMethod {
  readonly desc: StreamingDesc;
  readonly call: Call;
  readonly open: (stream: EtcdStream<Written<Message>>) => StreamHandler<Message>;
}

export function streaming<Input extends DescMessage, Output extends DescMessage>(
  desc: StreamingDesc<Input, Output>,
  call: Call | Row,
  open: (stream: EtcdStream<Written<MessageShape<Output>>>) => StreamHandler<MessageShape<Input>>,
): StreamMethod {
  return { desc, call: callFor(desc, call), open: open as unknown as StreamMethod["open"] };
}
