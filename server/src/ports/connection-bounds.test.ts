import { createServer, type Server, Socket } from "node:net";
import pino from "pino";
import { expect, it } from "vitest";
import { portBounds } from "./bounds.ts";
import { ConnectionBounds } from "./connection-bounds.ts";

const logger = pino({ level: "silent" });

/** How many connections from these addresses a port accepts under the given open-file limit. */
function taken(addresses: readonly string[], filesMax = 200): number {
  const server = createServer();
  new ConnectionBounds(logger, filesMax).guard("peer", server);
  return addresses.filter((remoteAddress) => !connected(server, remoteAddress).destroyed).length;
}

function connected(server: Server, remoteAddress: string): Socket {
  const socket = Object.defineProperty(new Socket(), "remoteAddress", { value: remoteAddress });
  server.emit("connection", socket);
  return socket;
}

const most = portBounds.connectionsMin * portBounds.connectionsOfAddressShare;
const many = (addressOf: (i: number) => string): string[] =>
  Array.from({ length: 100 }, (_, i) => addressOf(i));

it("one address or IPv6 network may use most, but not all, of a port's connections", () => {
  expect(taken(many(() => "10.0.0.1"))).toBe(most);
  expect(taken(many((i) => `10.0.0.${i}`))).toBe(portBounds.connectionsMin);
  expect(taken(many((i) => `::ffff:10.0.0.${i}`))).toBe(portBounds.connectionsMin);
  expect(taken(many((i) => `2001:db8:0:1:${i + 1}::1`))).toBe(most);
  expect(taken(many((i) => `2001:db8:0:${i + 1}::1`))).toBe(portBounds.connectionsMin);
});

it("connection limits reserve file descriptors for the node, even under a low open-file limit", () => {
  for (const filesMax of [64, 100, 128, 256, 1_024]) {
    const all = (["client", "peer", "http"] as const).map((port) => {
      const server = createServer();
      new ConnectionBounds(logger, filesMax).guard(port, server);
      const addresses = Array.from({ length: 1_000 }, (_, i) => `10.0.${i >> 8}.${i & 255}`);
      return addresses.filter((remoteAddress) => !connected(server, remoteAddress).destroyed).length;
    });
    const connections = all.reduce((sum, each) => sum + each, 0);
    expect(connections).toBeLessThanOrEqual(filesMax - portBounds.filesOfNode);
    expect(Math.min(...all)).toBeGreaterThan(0);
  }
});
