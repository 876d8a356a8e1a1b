import { once } from "node:events";
import { createServer, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { UnaryConnection } from "./unary-connection.ts";

/** Starts a node:http2 server, which validates every frame and header, and returns its address. */
async function serve(answer: (stream: ServerHttp2Stream, body: Buffer) => void): Promise<string> {
  const server = createServer();
  server.on("stream", async (stream, headers) => {
    expect(headers).toMatchObject({
      ":method": "POST",
      ":path": "/a.Service/Method",
      "content-type": "application/grpc",
      te: "trailers",
    });
    answer(stream, await buffer(stream));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function succeed(stream: ServerHttp2Stream): void {
  stream.respond({ ":status": 200 }, { waitForTrailers: true });
  stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
  stream.end("answer");
}

it("sends a separate message for each call, and waits for its response", async () => {
  const received: string[] = [];
  const endpoint = await serve((stream, body) => {
    received.push(body.subarray(5).toString());
    expect(body.readUInt32BE(1)).toBe(body.length - 5);
    succeed(stream);
  });
  const connection = new UnaryConnection(endpoint, "/a.Service/Method");
  onTestFinished(() => connection.close());
  const messages = Array.from({ length: 40 }, (_, i) => `message ${i}`);
  await Promise.all(messages.map((message) => connection.call(Buffer.from(message))));
  expect(received.sort()).toEqual(messages.sort());
});

it("rejects calls that the server refuses", async () => {
  const endpoint = await serve((stream) => stream.close(8));
  const connection = new UnaryConnection(endpoint, "/a.Service/Method");
  onTestFinished(() => connection.close());
  await expect(connection.call(Buffer.from("x"))).rejects.toThrow("refused");
});
