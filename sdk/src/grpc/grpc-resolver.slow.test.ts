import {
  Client,
  connectivityState,
  credentials,
  experimental,
  Server,
  ServerCredentials,
  type ServiceError,
  status,
} from "@grpc/grpc-js";
import { afterEach, expect, it } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { FakeLink } from "../../test-support/fake-link.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { connect } from "../client/connect.ts";
import type { Quorate } from "../client/quorate.ts";
import type { Registration } from "../recipes/discovery/registration.ts";
import { type GrpcExperimental, registerResolver } from "./grpc-resolver.ts";

const { startNode } = scriptedCluster();

const ended: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of ended.splice(0).reverse()) await end();
});

const path = "/orders.Orders/WhoAreYou";
const asIs = (value: Buffer): Buffer => value;

/** Starts and registers a server that responds with its own name. */
async function serve(
  quorate: Quorate,
  name: string,
): Promise<{ server: Server; registration: Registration }> {
  const server = new Server();
  const method = {
    path,
    requestStream: false,
    responseStream: false,
    requestSerialize: asIs,
    requestDeserialize: asIs,
    responseSerialize: asIs,
    responseDeserialize: asIs,
  };
  const answer = (_: unknown, done: (error: Partial<ServiceError> | null, value?: Buffer) => void) =>
    done(null, Buffer.from(name));
  server.addService({ whoAreYou: method }, { whoAreYou: answer });
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  ended.push(() => server.forceShutdown());
  const registration = await quorate.register("/services/orders", `127.0.0.1:${port}`, { id: name });
  return { server, registration };
}

function ask(client: Client): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    const deadline = Date.now() + 10_000;
    const answered = (error: ServiceError | null, value?: Buffer): void =>
      error === null ? resolve(value?.toString()) : reject(error);
    client.makeUnaryRequest(path, asIs, asIs, Buffer.alloc(0), { deadline }, answered);
  });
}

async function open(): Promise<Quorate> {
  const node = await startNode();
  const quorate = await connect(node.endpoint);
  ended.push(() => quorate.close());
  return quorate;
}

function channelTo(target: string, serviceConfig?: object): Client {
  const options = serviceConfig === undefined ? {} : { "grpc.service_config": JSON.stringify(serviceConfig) };
  const client = new Client(target, credentials.createInsecure(), options);
  ended.push(() => client.close());
  return client;
}

/** Sends requests until consecutive responses come from exactly these servers. */
async function untilServedBy(client: Client, names: readonly string[]): Promise<void> {
  await eventually(async () => {
    const responders: (string | undefined)[] = [];
    for (let n = 0; n < 2 * names.length; n += 1) responders.push(await ask(client).catch(() => "failed"));
    return [...new Set(responders)].sort().join() === names.join();
  });
}

it("balances a gRPC channel round-robin over the instances that are up, and follows changes", async () => {
  const quorate = await open();
  registerResolver(experimental, quorate);
  const client = channelTo("quorate:///orders");
  // With no instance yet, the call fails instead of hanging.
  await expect(ask(client)).rejects.toMatchObject({ code: status.UNAVAILABLE });
  const one = await serve(quorate, "one");
  await untilServedBy(client, ["one"]);
  await serve(quorate, "two");
  const three = await serve(quorate, "three");
  await untilServedBy(client, ["one", "three", "two"]);
  await one.registration.leave();
  await untilServedBy(client, ["three", "two"]);
  // The server dies while still registered, and gRPC itself fails over to the others.
  three.server.forceShutdown();
  await untilServedBy(client, ["two"]);
});

it.for([
  [{}, "failed"],
  [{ keepLastMs: 3_600_000 }, "one"],
] as const)("with the options %j, a call for an expired instance ends as: %s", async ([options, result]) => {
  const node = await startNode();
  const quorate = await connect(node.endpoint);
  ended.push(() => quorate.close());
  let expired: Promise<unknown> | undefined;
  const discover: Quorate["discover"] = async (...given) => {
    const service = await quorate.discover(...given);
    expired = new Promise((resolve) => service.onChange(resolve));
    return service;
  };
  const { registration } = await serve(quorate, "one");
  const { id: lease } = await quorate.grantLease(60_000);
  await quorate.put("/services/expiring/one", (await quorate.get(registration.path))?.value ?? "", { lease });
  registerResolver(experimental, { discover }, options);
  const client = channelTo("quorate:///expiring");
  expect(await ask(client)).toBe("one");
  await node.store.endLease(lease);
  await expired;
  if (result === "failed")
    await eventually(() => client.getChannel().getConnectivityState(false) !== connectivityState.READY);
  expect(await ask(client).catch(() => "failed")).toBe(result);
});

it("resolves again after a channel was idle, and supports a custom root", async () => {
  const quorate = await open();
  registerResolver(experimental, quorate, { root: "/" });
  await serve(quorate, "one");
  for (let n = 0; n < 2; n += 1) {
    const client = channelTo("quorate:///services/orders");
    expect(await ask(client)).toBe("one");
    client.close();
  }
});

it("uses all instances when the channel's service config has no load balancing", async () => {
  const quorate = await open();
  registerResolver(experimental, quorate);
  for (const name of ["one", "two"]) await serve(quorate, name);
  const methodConfig = [{ name: [{ service: "orders.Orders" }], timeout: "8.5s" }];
  await untilServedBy(channelTo("quorate:///orders", { methodConfig }), ["one", "two"]);
  const loadBalancingConfig = [{ pick_first: {} }];
  const single = channelTo("quorate:///orders", { loadBalancingConfig });
  const answered = new Set([await ask(single), await ask(single), await ask(single)]);
  expect(answered.size).toBe(1);
});

it("a channel that wakes during an outage uses its earlier instances", async () => {
  const node = await startNode();
  const quorate = await connect(node.endpoint);
  registerResolver(experimental, quorate);
  const client = new Client("quorate:///orders", credentials.createInsecure(), {
    "grpc.client_idle_timeout_ms": 1_000,
  });
  ended.push(
    () => quorate.close(),
    () => client.close(),
  );
  await serve(quorate, "one");
  expect(await ask(client)).toBe("one");
  await eventually(() => client.getChannel().getConnectivityState(false) === connectivityState.IDLE);
  node.stop();
  expect(await ask(client)).toBe("one");
});

it("a channel that wakes after a deploy waits for a slow cluster", async () => {
  const node = await startNode();
  const link = await FakeLink.to(node);
  const [quorate, caller] = await Promise.all([connect(node.endpoint), connect(link.endpoint)]);
  registerResolver(experimental, caller);
  const client = new Client("quorate:///orders", credentials.createInsecure(), {
    "grpc.client_idle_timeout_ms": 1_000,
  });
  ended.push(
    () => Promise.all([quorate.close(), caller.close()]),
    () => client.close(),
  );
  const { registration } = await serve(quorate, "old");
  expect(await ask(client)).toBe("old");
  await eventually(() => client.getChannel().getConnectivityState(false) === connectivityState.IDLE);
  await serve(quorate, "new");
  await registration.leave();
  link.darken();
  setTimeout(() => link.heal(), 700);
  expect(await ask(client)).toBe("new");
});

it("combines a burst of changes into few updates, without instances of weight 0", async () => {
  const quorate = await open();
  const keys = Array.from({ length: 400 }, (_, n) => `/services/orders/${n}`);
  await Promise.all(
    keys.map((key, n) => quorate.put(key, JSON.stringify({ address: `host:${n + 1}`, weight: n }))),
  );
  const sizes: number[] = [];
  const grpc: GrpcExperimental = {
    statusOrFromError: (error) => error,
    registerResolver(_, Resolver) {
      const resolver = new Resolver(
        { path: "orders" },
        (result) => sizes.push(Object(result).value.length) > 0,
        {},
      );
      resolver.updateResolution();
      ended.push(() => resolver.destroy());
    },
  };
  registerResolver(grpc, quorate);
  await eventually(() => sizes[0] === 399);
  await Promise.all(keys.slice(300).map((key) => quorate.delete(key)));
  await eventually(() => sizes.at(-1) === 299);
  expect(sizes.length).toBeLessThan(20);
});

it("registerResolver rejects an invalid gRPC module or client", async () => {
  const quorate = await open();
  const calls = [
    () => Reflect.apply(registerResolver, undefined, [{ registerResolver: () => undefined }, quorate]),
    () => Reflect.apply(registerResolver, undefined, [experimental, {}]),
  ];
  for (const call of calls) expect(call).toThrow(expect.objectContaining({ code: "INVALID_ARGUMENT" }));
});
