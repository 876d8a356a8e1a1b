import { Server, ServerCredentials } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { unusedPort } from "../../../test/free-ports.ts";
import { plainDialling } from "./dialling.ts";
import { requestJoin } from "./join-call.ts";

const request = { name: "n4", incarnation: "", clientEndpoint: "127.0.0.1:4", level: 14 };

it("a join reports an address that is not a client port, such as the peer port", async () => {
  const server = new Server();
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  const answer = await requestJoin(`127.0.0.1:${port}`, request, plainDialling);
  server.forceShutdown();
  expect(answer).toMatchObject({ kind: "failed", reason: expect.stringContaining("client endpoints") });
});

it("a join reports a readable reason for a connection failure", async () => {
  const port = await unusedPort();
  const reason = "connection refused: nothing is listening on that port";
  expect(await requestJoin(`127.0.0.1:${port}`, request, plainDialling)).toEqual({ kind: "failed", reason });
});
