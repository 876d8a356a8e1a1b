import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { plainDialling } from "./dialling.js";
import { askToJoin } from "./join-call.js";

const request = { name: "n4", incarnation: "", clientEndpoint: "127.0.0.1:4", level: 14 };

it("says that an address is that of another port, such as the one for peers", async () => {
  const server = new Server();
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  const answer = await askToJoin(`127.0.0.1:${port}`, request, plainDialling);
  server.forceShutdown();
  expect(answer).toMatchObject({ kind: "failed", reason: expect.stringContaining("client endpoints") });
});

it("says in words why nobody is reached", async () => {
  const taken = createServer().listen(0, "127.0.0.1");
  await once(taken, "listening");
  const { port } = taken.address() as AddressInfo;
  await new Promise((resolve) => taken.close(resolve));
  const reason = "connection refused: nothing is listening on that port";
  expect(await askToJoin(`127.0.0.1:${port}`, request, plainDialling)).toEqual({ kind: "failed", reason });
});
