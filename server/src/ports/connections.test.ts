import { X509Certificate } from "node:crypto";
import { Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { pino } from "pino";
import { expect, it, vi } from "vitest";
import { eventuallyPasses } from "../../../test/eventually.ts";
import { Connections } from "./connections.ts";
import { RevocationLists } from "./revocation-lists.ts";
import { one } from "./revoked.test-support.ts";

it("reads each connection's certificate once, and only when a list revokes something", async () => {
  const connections = new Connections(pino({ level: "silent" }));
  const [revoked, valid] = [new X509Certificate(one.ann), new X509Certificate(one.bob)];
  const peers = Array.from({ length: 300 }, (_, at) => {
    const socket = new TLSSocket(new Socket());
    const read = vi.spyOn(socket, "getPeerCertificate").mockReturnValue(at % 2 === 0 ? revoked : valid);
    connections.admit(socket, new RevocationLists("", []));
    return { socket, read };
  });
  const reads = (): number[] => [...new Set(peers.map(({ read }) => read.mock.calls.length))];
  expect(reads()).toEqual([0]);
  connections.recheck(new RevocationLists(one.list, []));
  connections.recheck(new RevocationLists(one.list, []));
  await eventuallyPasses(() =>
    expect(peers.map(({ socket }) => socket.destroyed)).toEqual(peers.map((_, at) => at % 2 === 0)),
  );
  expect(reads()).toEqual([1]);
  for (const { socket } of peers) socket.destroy();
});
