import type { DescMethod, DescMethodUnary, MessageShape } from "@bufbuild/protobuf";
import type { handleUnaryCall, UntypedServiceImplementation } from "@grpc/grpc-js";
import type { Written } from "#proto";
import type { Caller } from "../../operations/auth/callers.ts";
import type { Credentials } from "../../operations/auth/credentials.ts";
import { problemOf } from "../../operations/errors.ts";
import type { Client } from "../../operations/origin.ts";
import { credentialsOf } from "../grpc/credentials.ts";
import { callerOf, clientOf } from "../grpc/guarded-server.ts";
import { toGrpcError } from "./errors.ts";

/** An admitted unary call, from gRPC or from the console. */
export interface UnaryCall<Request> {
  readonly request: Request;
  readonly client: Client;
  readonly caller: Caller;
  readonly credentials: Credentials;
}

/** Serves a unary call, independent of its transport. A rejection becomes the call's error. */
export type Method<Desc extends Pick<DescMethodUnary, "input" | "output"> = DescMethodUnary> = (
  call: UnaryCall<MessageShape<Desc["input"]>>,
) => Promise<Written<MessageShape<Desc["output"]>>>;

type Service = { readonly method: Readonly<Record<string, DescMethod>> };

/** Methods of a service, by name. */
export type Methods<Of extends Service, Names extends keyof Of["method"] = keyof Of["method"]> = {
  readonly [Name in Names]: Method<Of["method"][Name]>;
};

/** Methods with their descriptors, for dispatch at runtime. */
export type MethodList = readonly (readonly [DescMethod, Method])[];

export function methodList<Of extends Service>(service: Of, methods: Partial<Methods<Of>>): MethodList {
  return Object.entries(service.method).flatMap(([name, desc]) => {
    const method: unknown = Reflect.get(methods, name);
    return method === undefined ? [] : [[desc, method as Method] as const];
  });
}

/** Wraps methods as gRPC handlers. */
export function grpcHandlers(
  methods: Readonly<Record<string, (call: UnaryCall<never>) => Promise<unknown>>>,
): UntypedServiceImplementation {
  const handlers = Object.entries(methods).map(([name, method]) => [name, grpcHandler(method as Method)]);
  return Object.fromEntries(handlers);
}

/** Wraps one method as a gRPC handler. */
export function grpcHandler<Request>(
  method: (call: UnaryCall<Request>) => Promise<unknown>,
): handleUnaryCall<Request, unknown> {
  return (call, callback) => {
    const { request } = call;
    method({
      request,
      client: clientOf(call),
      caller: callerOf(call),
      credentials: credentialsOf(call),
    }).then(
      (response) => callback(null, response),
      (thrown: unknown) => callback(toGrpcError(problemOf(thrown))),
    );
  };
}
