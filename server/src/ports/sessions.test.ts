import { Server, ServerCredentials } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { eachSession } from "./sessions.ts";

it.each([
  ["is gone", undefined],
  ["is empty", new Map()],
  ["has other keys", new Map([["127.0.0.1:7400", {}]])],
])("throws if the private member of grpc-js %s", (_, member) => {
  const server = new Server();
  server.createConnectionInjector(ServerCredentials.createInsecure());
  eachSession(server, () => undefined);
  Reflect.set(server, "http2Servers", member);
  expect(() => eachSession(server, () => undefined)).toThrow(/unsupported version of @grpc\/grpc-js/);
});
