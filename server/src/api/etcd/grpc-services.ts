import type { Message } from "@bufbuild/protobuf";
import {
  type handleBidiStreamingCall,
  type handleUnaryCall,
  Metadata,
  type MethodDefinition,
  type Server,
  type ServerDuplexStream,
  type StatusObject,
  status,
} from "@grpc/grpc-js";
import { type GrpcMethod, metadataNames, type Written } from "#proto";
import { etcdServiceDefinition } from "#proto/etcd";
import { bearerToken, type Credentials } from "../../operations/auth/credentials.ts";
import type { Guard } from "../../operations/auth/guard.ts";
import type { Problem } from "../../operations/errors.ts";
import { type Client, RequestClient } from "../../operations/origin.ts";
import { type CallWithCredentials, certificateNameOf } from "../grpc/credentials.ts";
import { acceptEncodedMessages, beginMessage, tolerateSlowReader } from "../grpc/direct-writes.ts";
import type { EncodedMessage } from "../grpc/encoded-message.ts";
import { callerOf, clientOf, type GuardedProtocol, guardedServer } from "../grpc/guarded-server.ts";
import { statusDetails } from "../grpc/status-details.ts";
import { asStreamError, type EtcdError, etcdErrorOf } from "./errors.ts";
import type { StreamMethod, UnaryMethod } from "./method.ts";
import { LongResponse, StreamedResponse } from "./responses/long-response.ts";
import { emitProtobuf } from "./responses/long-writing.ts";
import { checkMessageLength } from "./responses/message-length.ts";
import { type ResponseBatch, ResponseBatches } from "./responses/response-batches.ts";
import { type Serving, toEtcdError } from "./serving.ts";

/** A response that is ready to send. A long response is already encoded. */
type Ready = Written<Message> | Buffer;
type Duplex = ServerDuplexStream<Message, ResponseBatch<Ready> | EncodedMessage>;

/** Adds the calls of etcd's services to a gRPC server whose streams take batches of responses. */
export function addEtcdServices(
  server: Pick<Server, "addService">,
  methods: readonly (UnaryMethod | StreamMethod)[],
  serving: Serving,
  guard: Guard,
): void {
  const calls = new Map(methods.map(({ desc, call }) => [`/${desc.parent.typeName}/${desc.name}`, call]));
  const guarded = guardedServer(server, guard, {
    calls,
    credentialsOf,
    readmit: (call, attempt) => serving.admit(needsLeader(call), () => call.cancelled, attempt),
    toError,
    toStreamError,
  });
  for (const service of new Set(methods.map(({ desc }) => desc.parent))) {
    const own = methods.filter(({ desc }) => desc.parent === service);
    guarded.addService(
      Object.fromEntries(
        Object.entries<GrpcMethod>(etcdServiceDefinition(service)).map(([name, method]) => [
          name,
          withEncodedResponses(method),
        ]),
      ),
      Object.fromEntries(
        own.map((method) => [
          method.desc.localName,
          "serve" in method ? unaryCall(method, serving) : streamingCall(method, serving, guard),
        ]),
      ),
    );
  }
}

/** Wraps a method so that it also accepts responses that are already encoded. */
function withEncodedResponses(method: GrpcMethod): MethodDefinition<Message, Ready> {
  const responseSerialize = (reply: Ready): Buffer =>
    Buffer.isBuffer(reply) ? reply : method.responseSerialize(reply);
  return { ...method, responseSerialize };
}

/**
 * Creates the gRPC handler of a unary method. grpc-js and Node.js's HTTP/2 take 80% of a call's time, about
 * as long as etcd needs for the whole call, so optimizing this handler gains little.
 */
function unaryCall({ serve }: UnaryMethod, serving: Serving): handleUnaryCall<Message, Ready> {
  return (call, callback) => {
    const client = clientOf(call);
    serving
      .begin(needsLeader(call), async () => {
        const reply = await serve(call.request, client);
        if (reply instanceof StreamedResponse) {
          await sendStreamed(call, reply, serving, client);
          return undefined;
        }
        return reply instanceof LongResponse ? await serving.encode(reply, emitProtobuf, client) : reply;
      })
      .then(
        (reply) =>
          reply === undefined ? callback({ code: status.OK, details: "OK" }) : callback(null, reply),
        (thrown: unknown) => callback(toStatus(toEtcdError(thrown))),
      );
  };
}

async function sendStreamed(
  call: Pick<Duplex, "sendMetadata">,
  reply: StreamedResponse,
  serving: Serving,
  client: Client,
): Promise<void> {
  const length = await serving.measure(reply, emitProtobuf, client);
  checkMessageLength(length);
  await serving.send(reply, emitProtobuf, client, beginMessage(call, length));
}

function streamingCall(
  method: StreamMethod,
  serving: Serving,
  guard: Guard,
): handleBidiStreamingCall<Message, ResponseBatch<Ready> | EncodedMessage> {
  return (call) => {
    // Messages are buffered until the store has its first revision, because no listener is attached before
    // then.
    serving
      .begin(needsLeader(call), () => {
        if (!call.cancelled) open(call, method, guard);
      })
      .catch((thrown: unknown) => call.emit("error", streamStatus(toEtcdError(thrown), call)));
  };
}

function open(call: Duplex, { open: begin, desc }: StreamMethod, guard: Guard): void {
  const isTwoWay = desc.methodKind === "bidi_streaming";
  const caller = callerOf(call);
  const address = call.getPeer();
  const limiter = guard.callers.limiters.of(caller.user, address);
  const client = new RequestClient(caller, address, limiter, () => call.cancelled);
  acceptEncodedMessages(call);
  const batches = new ResponseBatches<Ready>(call);
  const handler = begin({
    client,
    caller,
    needsLeader: needsLeader(call),
    write: (reply, sent) => batches.write(reply, sent),
    pause: () => void (isTwoWay && call.pause()),
    resume: () => void (isTwoWay && call.resume()),
    tolerateStall: (holdsLittle) => tolerateSlowReader(call, holdsLittle),
    end: (error) => void (error === undefined ? call.end() : call.emit("error", streamStatus(error, call))),
  });
  for (const event of ["close", "cancelled", "error"]) call.on(event, () => handler.closed());
  if (isTwoWay) {
    call.on("data", (request: Message) => handler.request(request));
    call.on("end", () => handler.finished());
  } else handler.request((call as Duplex & { readonly request: Message }).request);
}

function needsLeader({ metadata }: Pick<Duplex, "metadata">): boolean {
  return firstIn(metadata, "hasleader") === "true";
}

/** etcd clients send their token in `token`, or in `authorization` like gateway clients. */
function credentialsOf(call: CallWithCredentials): Credentials {
  const token = firstIn(call.metadata, "token");
  return {
    token:
      token === undefined
        ? bearerToken(firstIn(call.metadata, "authorization"))
        : bearerToken(token) || token,
    certificateName: () => certificateNameOf(call),
  };
}

/**
 * Returns the first value of a header. Python's etcd3 sends its token twice, and Node.js joins repeated
 * headers with ", ".
 */
function firstIn(metadata: Metadata, name: string): string | undefined {
  return metadata.get(name)[0]?.toString().split(", ", 1)[0];
}

const toError: GuardedProtocol["toError"] = (problem: Problem) => toStatus(etcdErrorOf(problem));

const toStreamError: NonNullable<GuardedProtocol["toStreamError"]> = (problem, call) =>
  streamStatus(etcdErrorOf(problem), call);

function streamStatus(error: EtcdError, call: Pick<Duplex, "metadata">): StatusObject {
  return toStatus(asStreamError(error, needsLeader(call)));
}

function toStatus({ code, message, outcome }: EtcdError): StatusObject {
  const metadata = new Metadata();
  // The audit log records this as the outcome.
  metadata.set(metadataNames.error, outcome);
  return { code, details: statusDetails(message), metadata };
}
