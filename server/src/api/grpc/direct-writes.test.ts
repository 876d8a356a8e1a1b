import { once } from "node:events";
import { connect, createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { PassThrough, Writable } from "node:stream";
import { expect, it, onTestFinished, vi } from "vitest";
import { eventuallyPasses } from "../../../../test/eventually.ts";
import { acceptEncodedMessages, pingClient } from "./direct-writes.ts";
import { EncodedMessage } from "./encoded-message.ts";

it("drops the rest of a message at the call's deadline, even if the client keeps its side open", async () => {
  const stream = new PassThrough({ autoDestroy: false });
  const call = Object.assign(new Writable({ objectMode: true }), { call: { stream }, sendMetadata: vi.fn() });
  acceptEncodedMessages(call);
  call.write(new EncodedMessage([Buffer.alloc(1_000_000)]));
  // The listener refers to the message.
  expect(stream.listenerCount("close")).toBe(1);
  stream.end().resume();
  await eventuallyPasses(() => expect(stream.listenerCount("close")).toBe(0));
});

it("calls share a ping, which a client acknowledges while its requests are not read", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const pinged = vi.fn();
  const client = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`).on("ping", pinged);
  client.request({ ":method": "POST" }).on("error", vi.fn()).write(Buffer.alloc(1_000_000));
  const [stream] = await once(server, "stream");
  onTestFinished(() => {
    client.destroy();
    stream.session.destroy();
    server.close();
  });
  const call = { call: { stream }, sendMetadata: vi.fn() };
  for (const count of [20, 1])
    await Promise.all(
      Array.from({ length: count }, () => new Promise<void>((done) => pingClient(call, done))),
    );
  expect(pinged).toHaveBeenCalledTimes(2);
});
