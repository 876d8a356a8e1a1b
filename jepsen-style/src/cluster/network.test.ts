import { once } from "node:events";
import { connect, createServer } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { TcpProxy } from "#testing/network";
import { Network, zoneOf } from "./network.ts";

const NAMES = ["n1", "n2", "n3", "n4", "n5"];
const ROUND_TRIP_MS = 100;

/** Opens a network with zones, in which every port is the same echo server. */
async function openNetwork(): Promise<Network> {
  const server = createServer((socket) => socket.on("error", () => undefined).pipe(socket));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("the server does not listen");
  const ports = new Map(NAMES.map((name) => [name, address.port]));
  const network = await Network.open(ports, ports, ports, ROUND_TRIP_MS);
  onTestFinished(() => {
    network.close();
    server.close();
    vi.restoreAllMocks();
  });
  return network;
}

/** Resolves with the milliseconds that an echo takes. */
async function roundTripTo(address: string): Promise<number> {
  const socket = connect(Number(address.split(":")[1]), "127.0.0.1");
  const sentAt = performance.now();
  socket.write("ping");
  await once(socket, "data");
  socket.destroy();
  return performance.now() - sentAt;
}

test("five nodes are spread over zones as two, two and one", () => {
  expect(NAMES.map((name) => zoneOf(name, NAMES))).toEqual(["z1", "z2", "z3", "z1", "z2"]);
});

test("peers and clients of both APIs pay the round trip between zones, and only there", async () => {
  const disturb = vi.spyOn(TcpProxy.prototype, "disturb");
  const network = await openNetwork();
  const delayed = disturb.mock.contexts.map((proxy) => (proxy instanceof TcpProxy ? proxy.address : ""));
  const addressesFrom = (name: string): string[] => [
    network.peerAddress(name, "n1"),
    network.clientAddress("n1", "native", name),
    network.clientAddress("n1", "etcd", name),
  ];
  expect(addressesFrom("n4").filter((address) => delayed.includes(address))).toEqual([]);
  const far = [...["n2", "n3", "n5"].flatMap(addressesFrom), network.clientAddress("n1")];
  expect(delayed).toEqual(expect.arrayContaining(far));
  expect(Math.min(...(await Promise.all(far.map(roundTripTo))))).toBeGreaterThanOrEqual(ROUND_TRIP_MS);
});

test("a fault of a node's clients applies to those of every zone", async () => {
  const network = await openNetwork();
  const hold = vi.spyOn(TcpProxy.prototype, "hold");
  network.blockClients("n1");
  const held = hold.mock.contexts.map((proxy) => (proxy instanceof TcpProxy ? proxy.address : ""));
  expect(held).toEqual(
    expect.arrayContaining(NAMES.map((name) => network.clientAddress("n1", "native", name))),
  );
});
