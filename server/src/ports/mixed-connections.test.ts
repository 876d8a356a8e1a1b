import { once } from "node:events";
import { createServer as createHttp } from "node:http";
import { connect as connectHttp2, createServer as createHttp2, type Http2Server } from "node:http2";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { ACKNOWLEDGED, frameTypes, PREFACE, parseFrames } from "./authority/frames.ts";
import { setClientAddress } from "./authority/repaired-connection.ts";
import { MixedConnections } from "./mixed-connections.ts";

let http2: Http2Server;
let mixed: MixedConnections;
let listener: Server;
let socket: Socket;
/** The path, authority and caller of each request. */
let requests: unknown[];

beforeEach(async () => {
  requests = [];
  http2 = createHttp2();
  http2.on("session", setClientAddress);
  http2.on("stream", (stream, headers) => {
    requests.push([headers[":path"], headers[":authority"], stream.session?.socket.remoteAddress]);
    stream.respond({ ":status": 200 }, { endStream: true });
  });
  const http = createHttp((_request, response) => void response.end("by HTTP/1.1"));
  mixed = new MixedConnections((connection) => http2.emit("connection", connection), http);
  listener = createServer((connection) => mixed.add(connection)).listen(0, "127.0.0.1");
  await once(listener, "listening");
  socket = connect(port(), "127.0.0.1");
});

const port = (): number => (listener.address() as AddressInfo).port;

afterEach(() => {
  socket.destroy();
  listener.close();
});

function frame(type: number, flags: number, stream: number, content = Buffer.alloc(0)): Buffer {
  const head = Buffer.alloc(9);
  head.writeUIntBE(content.length, 0, 3);
  head.writeUInt8(type, 3);
  head.writeUInt8(flags, 4);
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, content]);
}

/** Builds a POST request without a body, with the given path and extra headers. */
const request = (stream: number, path: string, ...more: Buffer[]): Buffer =>
  frame(1, 0x5, stream, Buffer.concat([Buffer.from([0x83, 0x86, 0x04]), text(path), ...more]));
const text = (value: string): Buffer => Buffer.concat([Buffer.from([value.length]), Buffer.from(value)]);
/** An authority field that is added to HPACK's dynamic table, and a reference to that entry. */
const authority = (value: Buffer): Buffer => Buffer.concat([Buffer.from([0x41]), value]);
const sameAuthority = Buffer.from([0xbe]);
const settings = frame(frameTypes.settings, 0, 0);
const accepted = frame(frameTypes.settings, ACKNOWLEDGED, 0);

/** Waits for this many frames of a type from the server. */
async function framesOf(type: number, count: number): Promise<void> {
  let bytes = Buffer.alloc(0);
  for await (const piece of socket.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    bytes = Buffer.concat([bytes, piece]);
    if ([...parseFrames(bytes, 0)].filter((each) => each?.type === type).length >= count) return;
  }
  throw new Error("the server ended the connection");
}

/** An HPACK Huffman string, with its length prefix. */
const coded = (hex: string): Buffer => Buffer.from(hex, "hex");

it.each([
  ["#initially=[http://a:1]", text("#initially=[http://a:1]")],
  ["#initially=[http://a:1], coded", coded("93ffa35464987451ea0ffdce94d7718607703ffc")],
  ["http://a:1", text("http://a:1")],
  ["http://a:1, coded", coded("889d29aee30c0ee07f")],
  ["https://a:1, coded", coded("889d29ad1718607703")],
])("serves etcd clients that send an invalid :authority: %s", async (_how, value) => {
  socket.write(Buffer.concat([PREFACE, settings]));
  await framesOf(frameTypes.settings, 1);
  socket.write(Buffer.concat([accepted, request(1, "/a", authority(value)).subarray(0, 20)]));
  socket.write(request(1, "/a", authority(value)).subarray(20));
  await framesOf(frameTypes.headers, 1);
  socket.write(Buffer.concat([request(3, "/b", sameAuthority), request(5, "/c", authority(value))]));
  await framesOf(frameTypes.headers, 2);
  const [caller, stands] = ["127.0.0.1", expect.stringMatching(/^-+$/)];
  expect(requests).toEqual([
    ["/a", stands, caller],
    ["/b", stands, caller],
    ["/c", stands, caller],
  ]);
});

it("requests with a valid :authority pass unchanged, whether or not the client waits for SETTINGS", async () => {
  const whole = request(1, "/a", authority(text("a:1")));
  socket.write(Buffer.concat([PREFACE, settings, whole]));
  await framesOf(frameTypes.headers, 1);
  expect(requests).toEqual([["/a", "a:1", "127.0.0.1"]]);
  const session = connectHttp2(`http://127.0.0.1:${port()}`);
  await once(session, "remoteSettings");
  const stream = session.request({ ":path": "/b" });
  await once(stream, "response");
  expect(requests[1]).toEqual(["/b", `127.0.0.1:${port()}`, "127.0.0.1"]);
  session.close();
});

it("the shared port serves HTTP/1.1 clients", async () => {
  expect(await (await fetch(`http://127.0.0.1:${port()}`)).text()).toBe("by HTTP/1.1");
});

it("closing the port ends connections that have sent no request", async () => {
  socket.write(Buffer.concat([PREFACE, settings]));
  await framesOf(frameTypes.settings, 1);
  mixed.close();
  await once(socket, "close");
});

it("closes a repaired connection with a warning if its session does not get the client's address", async () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  http2.off("session", setClientAddress);
  http2.on("stream", (stream) => stream.on("error", () => undefined));
  socket.on("error", () => undefined).resume();
  socket.write(Buffer.concat([PREFACE, settings, request(1, "/a", authority(text("http://a:1")))]));
  await new Promise((resolve) => socket.once("close", resolve));
  expect(warned).toHaveBeenCalledWith(expect.stringContaining("unsupported version of Node.js"));
});
