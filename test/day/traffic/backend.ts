// An HTTP and gRPC server that registers itself: node backend.ts ENDPOINTS TTL_MS [late].
import { once } from "node:events";
import { createServer } from "node:http";
import { promisify } from "node:util";
import { Server, ServerCredentials, type sendUnaryData } from "@grpc/grpc-js";
import { connect } from "#sdk";
import { method } from "./shop.ts";

const [endpoints = "", ttlMs, late] = process.argv.slice(2);
process.once("disconnect", () => process.exit(1));

const web = createServer((_, response) => response.end("ok")).listen(0, "127.0.0.1");
await once(web, "listening");
const rpc = new Server();
rpc.addService(
  { get: method },
  { get: (_: unknown, respond: sendUnaryData<Buffer>) => respond(null, Buffer.of()) },
);
const rpcPort = await promisify(rpc.bindAsync.bind(rpc))("127.0.0.1:0", ServerCredentials.createInsecure());

// A backend that starts during an outage cannot wait for a session.
const quorate = await connect(endpoints, {
  session: late === undefined,
  sessionTtlMs: Number(ttlMs),
  connectTimeoutMs: 60_000,
  followLeader: false,
});
const patient = { timeoutMs: Number.POSITIVE_INFINITY };
await quorate.register("/services/web", `127.0.0.1:${Object(web.address()).port}`, patient);
await quorate.register("/services/rpc", `127.0.0.1:${rpcPort}`, patient);
