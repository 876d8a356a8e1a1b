import { once } from "node:events";
import { type AddressInfo, createServer, Socket } from "node:net";
import { credentials } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { endingSilentConnections, expectedServer } from "#proto";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { channelReady, openChannel } from "./channel.ts";

steadyClock();

it.each([
  ["plain", () => credentials.createInsecure()],
  ["with TLS", () => credentials.createSsl()],
] as const)("a closed channel leaves no connection to a process that hangs, %s", async (_, make) => {
  // Accepts connections but sends nothing, as the kernel does for a hung process.
  const taken: Socket[] = [];
  const server = createServer((socket) => taken.push(socket.on("error", () => undefined).resume()));
  await once(server.listen(0, "127.0.0.1"), "listening");
  try {
    const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { options } = expectedServer("127.0.0.1");
    const channel = openChannel(
      endpoint,
      endpoint,
      { credentials: make(), options },
      {
        roundTripMs: 0,
        onDistant: undefined,
      },
    );
    await expect(channelReady(channel, endpoint, 100)).resolves.toMatchObject({ code: "UNAVAILABLE" });
    expect(taken).toHaveLength(1);
    channel.close();
    // The closed channel must not redial.
    await once(taken[0] as Socket, "close");
  } finally {
    for (const socket of taken) socket.destroy();
    server.close();
  }
});

it("a connection that was still being dialled when its channel was closed is not used", async () => {
  const target = { scheme: "dns", path: "127.0.0.1:1" };
  const { connect, destroy } = endingSilentConnections(credentials.createInsecure())._createSecureConnector(
    target,
    {},
  );
  await expect(connect(new Socket())).resolves.toMatchObject({ secure: false });
  destroy();
  await expect(connect(new Socket())).rejects.toThrow(/closed/);
});

it("throws if grpc-js no longer has the internal method that the SDK relies on", () => {
  const changed = Object.assign(Object.create(credentials.createInsecure()), {
    _createSecureConnector: undefined,
  });
  expect(() => endingSilentConnections(changed)).toThrow(/unsupported version of @grpc\/grpc-js/);
});
