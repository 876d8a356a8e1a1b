import { once } from "node:events";
import { createServer } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { connect } from "./connect.ts";

const TLS_HANDSHAKE = 0x16;

it("an https endpoint turns TLS on", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const stop = new AbortController();
  const connecting = connect(`https://127.0.0.1:${server.address().port}`, { signal: stop.signal });
  const [socket] = await once(server, "connection");
  const [bytes] = await once(socket, "data");
  stop.abort();
  socket.destroy();
  await expect(connecting).rejects.toThrow();
  expect(bytes[0]).toBe(TLS_HANDSHAKE);
});

it("an https endpoint is rejected if TLS is turned off", async () => {
  await expect(connect(["https://127.0.0.1:1"], { tls: false })).rejects.toThrow("needs TLS");
});
