import { once } from "node:events";
import { create, fromBinary, type MessageInitShape } from "@bufbuild/protobuf";
import { FileDescriptorProtoSchema } from "@bufbuild/protobuf/wkt";
import { Client, credentials, Server, ServerCredentials, status } from "@grpc/grpc-js";
import { afterAll, beforeAll, expect, it } from "vitest";
import {
  grpcServiceDefinition,
  Health,
  HealthCheckRequestSchema,
  KVService,
  ServerReflection,
  ServerReflectionRequestSchema,
  HealthCheckResponse_ServingStatus as Serving,
} from "#proto";
import { addHealthService } from "./health.ts";
import { addReflectionService } from "./reflection.ts";

const server = new Server();
let isReady = true;
const endHealth = addHealthService(server, { services: [KVService.typeName], isReady: () => isReady });
addReflectionService(server, [KVService, Health]);
let client: Client;

beforeAll(async () => {
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
});

afterAll(() => {
  client.close();
  server.forceShutdown();
});

const { check, watch } = grpcServiceDefinition(Health);
const { serverReflectionInfo } = grpcServiceDefinition(ServerReflection);

/** The health status of a service, or the error code of the check. */
function healthOf(service: string): Promise<Serving | { readonly refused: status }> {
  return new Promise((resolve) => {
    const request = create(HealthCheckRequestSchema, { service });
    const { path, requestSerialize, responseDeserialize } = check;
    client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, (error, answer) =>
      resolve(error === null ? (answer?.status ?? Serving.UNKNOWN) : { refused: error.code }),
    );
  });
}

it("the health service reports readiness and liveness separately", async () => {
  expect(await healthOf("")).toBe(Serving.SERVING);
  isReady = false;
  const all = ["", KVService.typeName, "liveness", "other"].map(healthOf);
  expect(await Promise.all(all)).toEqual([
    ...[Serving.NOT_SERVING, Serving.NOT_SERVING, Serving.SERVING, { refused: status.NOT_FOUND }],
  ]);
  isReady = true;
});

it("reflection returns service descriptors with their dependencies, and reports unknown symbols", async () => {
  type Question = NonNullable<MessageInitShape<typeof ServerReflectionRequestSchema>["messageRequest"]>;
  const ask = async (path: string, messageRequest: Question) => {
    const { requestSerialize, responseDeserialize } = serverReflectionInfo;
    const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
    call.write(create(ServerReflectionRequestSchema, { messageRequest }));
    const [{ messageResponse }] = await once(call, "data");
    call.end();
    await once(call, "end");
    return messageResponse;
  };
  const { path } = serverReflectionInfo;
  const listed = await ask(path, { case: "listServices", value: "" });
  expect(listed.value.service.map(({ name }: { name: string }) => name)).toEqual([
    ...["quorate.v1.KVService", "grpc.health.v1.Health", "grpc.reflection.v1.ServerReflection"],
  ]);
  for (const symbol of ["quorate.v1.KVService", "quorate.v1.KVService.Get", "quorate.v1.GetRequest"]) {
    const found = await ask(path.replace("v1", "v1alpha"), { case: "fileContainingSymbol", value: symbol });
    const files = found.value.fileDescriptorProto.map((bytes: Uint8Array) =>
      fromBinary(FileDescriptorProtoSchema, bytes),
    );
    expect(files.map(({ name }: { name: string }) => name)).toEqual([
      ...["quorate/v1/kv.proto", "quorate/v1/types.proto"],
    ]);
    expect(files[0].dependency).toEqual(["quorate/v1/types.proto"]);
  }
  const none = await ask(path, { case: "fileByFilename", value: "quorate/v1/peer.proto" });
  expect(none).toMatchObject({ case: "errorResponse", value: { errorCode: status.NOT_FOUND } });
});

it("a health watch receives each status change, and finally the shutdown", async () => {
  const { path, requestSerialize, responseDeserialize } = watch;
  const request = create(HealthCheckRequestSchema);
  const call = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, request);
  const told: Serving[] = [];
  call.on("data", (answer) => told.push(answer.status));
  await once(call, "data");
  isReady = false;
  await once(call, "data");
  isReady = true;
  await once(call, "data");
  endHealth();
  await once(call, "end");
  expect(told).toEqual([Serving.SERVING, Serving.NOT_SERVING, Serving.SERVING, Serving.NOT_SERVING]);
});
