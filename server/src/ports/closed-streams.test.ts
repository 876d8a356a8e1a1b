import { EventEmitter, once } from "node:events";
import { connect } from "node:http2";
import { type AddressInfo, createServer } from "node:net";
import { Server } from "@grpc/grpc-js";
import { expect, it, vi } from "vitest";
import { releaseWhenClosed } from "./closed-streams.ts";
import { portConnections } from "./port-connections.ts";
import { eachSession } from "./sessions.ts";

it("a closed stream drops its listeners after they have all seen it close, and ignores late errors", () => {
  const stream = new EventEmitter();
  const listener = vi.fn();
  releaseWhenClosed(stream);
  stream.on("close", listener).on("data", listener).on("error", listener);
  stream.emit("close");
  stream.emit("error", new Error("late"));
  expect(listener).toHaveBeenCalledOnce();
  expect(stream.eventNames()).toEqual(["error"]);
});

it("a client port releases the stream of a finished call", async ({ onTestFinished }) => {
  const grpc = new Server();
  const connections = portConnections("client", grpc);
  const closed = new Promise<EventEmitter>((resolve) =>
    eachSession(grpc, (session) =>
      session.on("stream", (stream) => stream.on("close", () => resolve(stream))),
    ),
  );
  const listener = createServer((socket) => connections.add(socket)).listen(0, "127.0.0.1");
  await once(listener, "listening");
  const client = connect(`http://127.0.0.1:${(listener.address() as AddressInfo).port}`);
  onTestFinished(() => {
    client.destroy();
    listener.close();
    grpc.forceShutdown();
  });
  client.request({ ":method": "POST", ":path": "/a/b", "content-type": "application/grpc" }).end().resume();
  expect((await closed).eventNames()).toEqual(["error"]);
});
