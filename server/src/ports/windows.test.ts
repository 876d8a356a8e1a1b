import { once } from "node:events";
import { connect } from "node:http2";
import { Server } from "@grpc/grpc-js";
import { pino } from "pino";
import { afterEach, expect, it } from "vitest";
import { unusedPort } from "../../../test/free-ports.ts";
import { ConnectionBounds } from "./connection-bounds.ts";
import { PlainPort } from "./plain-port.ts";

const server = new Server();
afterEach(() => server.forceShutdown());

it.each([
  ["client", 1_048_576],
  ["peer", 131_072],
] as const)("gives the streams of a new %s a flow control window of %i bytes", async (name, bytes) => {
  const port = new PlainPort(name, new ConnectionBounds(pino({ level: "silent" })));
  const at = await unusedPort();
  await port.listen(server, "127.0.0.1", at);
  const session = connect(`http://127.0.0.1:${at}`);
  try {
    while (session.remoteSettings.initialWindowSize !== bytes) await once(session, "remoteSettings");
    // The ping response proves that the frames after SETTINGS have arrived too.
    await new Promise((resolve) => session.ping(resolve));
    expect(session.state.remoteWindowSize).toBeGreaterThanOrEqual(bytes);
  } finally {
    session.destroy();
    port.close();
  }
});
