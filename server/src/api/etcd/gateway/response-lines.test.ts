import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { EncodedMessage } from "../../grpc/encoded-message.ts";
import { responseLines } from "./response-lines.ts";

it("small and large lines that are written together arrive in order, each in its own chunk", async () => {
  const large = Buffer.alloc(0x80000, "x");
  const server = createServer((_, response) => {
    const lines = responseLines(response.writeHead(200));
    for (const body of ["a", "é", new EncodedMessage([large]), "b"]) lines.write({ body });
    lines.end();
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  socket.write("GET / HTTP/1.1\r\nHost: node\r\nConnection: close\r\n\r\n");
  const received = (await text(socket)).replace(/x+/g, ({ length }) => `${length} bytes`);
  const chunks = ["1", "a", "2", "é", "80000", `${large.length} bytes`, "1", "b", "0"];
  expect(received.split("\r\n\r\n")[1]?.split("\r\n")).toEqual(chunks);
});
