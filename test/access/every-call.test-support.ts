import { once } from "node:events";
import { type IncomingMessage, request as plainRequest } from "node:http";
import { request as secureRequest } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import type { DescMethod, DescService } from "@bufbuild/protobuf";
import { Client, credentials, Metadata, type StatusObject, status } from "@grpc/grpc-js";
import { hostOf } from "#common/address";
import { expectedServer, PeerService } from "#proto";
import { Auth, Cluster, Election, KV, Lease, Lock, Maintenance, Watch } from "#proto/etcd";
import { protocolCall } from "../../server/src/api/console/protocol-calls.ts";
import { gatewayPathsOf } from "../../server/src/api/etcd/gateway/routes.ts";
import { services } from "../../server/src/api/native/calls.ts";

/** The ports of a node, each as host:port. Those that are left out are not called. */
export interface Target {
  readonly client?: string;
  readonly etcd?: string;
  readonly http?: string;
  readonly peer?: string;
  /** If given, the ports are called with TLS, and verified against these CAs. */
  readonly ca?: string;
}

/** The caller's token, and the ID of the cluster, which is part of the name of the console's cookie. */
export interface Token {
  readonly secret: string;
  readonly clusterId: string;
}

const etcdServices = [Auth, Cluster, Election, KV, Lease, Lock, Maintenance, Watch];
/** The console admits all of its own routes in one place. `me` is the route that needs no sign-in. */
const consoleRoutes = ["me", "survey", "audit", "search", "publish"];
/** Milliseconds after which a stream that is still open counts as admitted. */
const DEADLINE_MS = 20_000;

const refusedStatuses = [status.UNAUTHENTICATED, status.PERMISSION_DENIED, status.UNAVAILABLE];
const refusedHttpStatuses = [401, 403, 503];
/** etcd gives these refusals the status of an invalid argument. */
const refusedByEtcd = /user name is empty|authentication failed/;

/**
 * Sends every call of every API with an empty request, and returns those that were admitted, in order. A call
 * that fails because of its arguments has been admitted.
 */
export async function admittedCalls(target: Target, token?: Token): Promise<string[]> {
  const { client, etcd, http, peer, ca } = target;
  const metadata = new Metadata();
  if (token !== undefined) metadata.set("authorization", `Bearer ${token.secret}`);
  const calls = new Map<string, Promise<boolean>>();
  const streams = new Map<string, () => Promise<boolean>>();
  const enabling = new Map<string, () => Promise<boolean>>();
  const clients: Client[] = [];
  const callGrpc = (api: string, address: string | undefined, all: readonly DescService[]): void => {
    if (address === undefined) return;
    const { verify, options } = expectedServer(hostOf(address));
    const security =
      ca === undefined
        ? credentials.createInsecure()
        : credentials.createSsl(Buffer.from(ca), null, null, verify);
    const connection = new Client(address, security, { ...options, "grpc.use_local_subchannel_pool": 1 });
    clients.push(connection);
    for (const method of all.flatMap(({ methods }) => methods)) {
      const name = `${api} ${method.parent.name}.${method.name}`;
      const admits = (): Promise<boolean> => grpcAdmits(connection, method, metadata);
      if (name === "native AuthService.Enable") enabling.set(name, admits);
      else if (method.methodKind === "unary") calls.set(name, admits());
      else streams.set(name, admits);
    }
  };
  callGrpc("native", client, services);
  callGrpc("etcd", etcd, etcdServices);
  callGrpc("peer", peer, [PeerService]);

  if (etcd !== undefined) {
    const headers = token === undefined ? {} : { authorization: token.secret };
    for (const path of etcdServices.flatMap(({ methods }) => methods).flatMap(gatewayPathsOf)) {
      calls.set(`gateway /v3${path}`, httpAdmits(`${etcd}/v3${path}`, headers, ca));
    }
  }
  if (http !== undefined) {
    const cookie = token === undefined ? {} : { cookie: `quorate-${token.clusterId}=${token.secret}` };
    const offered = services
      .flatMap(({ methods }) => methods)
      .map(({ parent, localName }) => `${parent.name.replace(/Service$/, "")}/${localName}`)
      .filter((name) => protocolCall(name) !== undefined);
    for (const name of [...consoleRoutes, ...offered]) {
      const headers = { "x-quorate-console": "1", ...cookie };
      calls.set(`console ${name}`, httpAdmits(`${http}/console/api/${name}`, headers, ca));
    }
  }

  // On an open cluster this call turns authentication on, so the others must arrive first. Some of them wait
  // there until it does.
  await Promise.race([Promise.all(calls.values()), sleep(DEADLINE_MS, undefined, { ref: false })]);
  for (const [name, admits] of enabling) calls.set(name, admits());

  // A stream that gets no response counts as admitted, so it must not wait behind the other calls.
  await Promise.all(calls.values());
  for (const [name, admits] of streams) calls.set(name, admits());

  const admitted: string[] = [];
  for (const [name, isAdmitted] of calls) if (await isAdmitted) admitted.push(name);
  for (const connection of clients) connection.close();
  return admitted.sort();
}

/** On the wire, every kind of call is a stream. */
function grpcAdmits(
  client: Client,
  { parent, name, methodKind }: DescMethod,
  metadata: Metadata,
): Promise<boolean> {
  const same = (bytes: Buffer): Buffer => bytes;
  const deadline = methodKind === "unary" ? Number.POSITIVE_INFINITY : Date.now() + DEADLINE_MS;
  const call = client.makeBidiStreamRequest(`/${parent.typeName}/${name}`, same, same, metadata, {
    deadline,
  });
  call.end(Buffer.alloc(0));
  return new Promise((resolve) => {
    call.on("data", () => resolve(true));
    call.on("error", () => undefined);
    call.on("status", ({ code, details }: StatusObject) => {
      resolve(!refusedStatuses.includes(code) && !refusedByEtcd.test(details));
    });
  });
}

async function httpAdmits(url: string, headers: Record<string, string>, ca?: string): Promise<boolean> {
  const options = {
    method: "POST",
    headers: { "content-type": "application/json", ...headers },
    agent: false,
  };
  const request =
    ca === undefined
      ? plainRequest(`http://${url}`, options)
      : secureRequest(`https://${url}`, { ...options, ca });
  request.end("{}");
  try {
    const [response]: IncomingMessage[] = await once(request, "response");
    if (response === undefined) return false;
    const text = String(await once(response, "data"));
    // A stream reports its error in its body.
    const code = Number(/"http_code":(\d+)/.exec(text)?.[1] ?? response.statusCode);
    const isConsoleOff = code === 404 && url.includes("/console/");
    return !refusedHttpStatuses.includes(code) && !refusedByEtcd.test(text) && !isConsoleOff;
  } catch {
    // The port is closed, or rejects the connection.
    return false;
  } finally {
    request.destroy();
  }
}
