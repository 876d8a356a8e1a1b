import { pino } from "pino";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { plainDialling } from "./dialling.ts";
import { firstStart } from "./handshake.test-support.ts";
import { PeerLink } from "./peer-link.ts";
import { Peers } from "./peers.ts";

/** Nothing listens at these addresses. The tests check only which links exist. */
const nowhere = (id: number): string => `127.0.0.1:${id}`;
const member = (id: number, address = nowhere(id)) => ({ id, name: `n${id}`, address });

let peers: Peers;
/** The peers whose connections have closed in both directions. */
let disconnected: number[];
beforeEach(() => {
  disconnected = [];
  peers = new Peers({
    self: { ...firstStart, clusterId: 9, from: 1, incarnation: "aa" },
    logger: pino({ level: "silent" }),
    dialling: plainDialling,
    evidenceOf: () => ({ historyId: "", incarnation: "" }),
    lastSeen: { ipsOf: () => [], recordIp: () => undefined },
    onMessagesLost: () => undefined,
    onBroken: () => undefined,
    onDisconnected: (peer) => disconnected.push(peer),
    onRemoved: () => undefined,
    onDisowned: () => undefined,
  });
});
afterEach(() => peers.close());

const addresses = (...ids: number[]) => ids.map((id) => peers.link(id)?.address);

it("opens, readdresses and closes peer links as the membership changes", () => {
  peers.update([member(2), member(3)], "h:1");
  const kept = peers.link(2);
  peers.update([member(2), member(3, nowhere(33)), member(4)], "h:1");
  expect(addresses(2, 3, 4)).toEqual([nowhere(2), nowhere(33), nowhere(4)]);
  expect(peers.link(2)).toBe(kept);
  peers.update([member(4)], "h:1");
  expect(addresses(2, 3, 4)).toEqual([undefined, undefined, nowhere(4)]);
});

it("keeps a link to an unknown peer while its incoming stream is open", () => {
  peers.update([member(2)], "h:1");
  peers.greeted(5, nowhere(5));
  expect(addresses(5)).toEqual([nowhere(5)]);
  // The peer opens a new stream before its old one ends.
  peers.greeted(5, nowhere(55));
  peers.left(5);
  expect(addresses(5)).toEqual([nowhere(55)]);
  peers.left(5);
  expect(addresses(5)).toEqual([undefined]);
  peers.greeted(6, "");
  expect(addresses(6)).toEqual([undefined]);
});

it("keeps the link to a caller that becomes a member, and to a member that was removed and still calls", () => {
  peers.update([], "h:1");
  peers.greeted(5, nowhere(5));
  const link = peers.link(5);
  peers.update([member(5)], "h:1");
  expect(peers.link(5)).toBe(link);
  peers.update([], "h:1");
  expect(peers.link(5)).toBe(link);
  peers.left(5);
  expect(peers.link(5)).toBeUndefined();
});

it("dials members at their configured addresses, not those in their handshakes", () => {
  peers.update([member(2)], "h:1");
  peers.greeted(2, nowhere(22));
  expect(addresses(2)).toEqual([nowhere(2)]);
});

it("also dials the address that a member reports as set by a configuration change", () => {
  peers.update([member(2)], "h:1");
  const offered = vi.spyOn(peers.link(2) ?? expect.fail(), "mayBeAt");
  peers.greeted(2, nowhere(22), true);
  expect(offered.mock.lastCall).toEqual([[nowhere(2), nowhere(22)]]);
  // The reported address stays in use while the peer's stream is open.
  peers.update([member(2), member(3)], "h:1");
  expect(offered.mock.lastCall).toEqual([[nowhere(2), nowhere(22)]]);
  peers.left(2);
  peers.update([member(2)], "h:1");
  expect(offered.mock.lastCall).toEqual([[nowhere(2)]]);
});

it("also dials a member's old address while the address change can be rolled back", () => {
  peers.update([member(2)], "h:1");
  const offered = vi.spyOn(peers.link(2) ?? expect.fail(), "mayBeAt");
  peers.update([{ ...member(2, nowhere(22)), before: [nowhere(2)] }], "h:1");
  expect(offered.mock.lastCall).toEqual([[nowhere(22), nowhere(2)]]);
  peers.update([member(2, nowhere(22))], "h:1");
  expect(offered.mock.lastCall).toEqual([[nowhere(22)]]);
  expect(addresses(2)).toEqual([nowhere(22)]);
});

it("redials all peers with the new address after this node's address changes", () => {
  peers.update([member(2)], "h:1");
  expect(peers.link(2)?.handshake).toMatchObject({ address: "h:1", readdressed: false });
  peers.update([member(2)], "h:9", true);
  expect(peers.link(2)?.handshake).toMatchObject({ address: "h:9", readdressed: true });
});

it("an incoming call wakes the link to that peer, whatever its address", () => {
  peers.update([member(2), member(3)], "h:1");
  const woken = [2, 3].map((id) => vi.spyOn(peers.link(id) ?? expect.fail(), "wake"));
  peers.greeted(2, nowhere(2));
  peers.greeted(2, "");
  expect(woken.map(({ mock }) => mock.calls.length)).toEqual([2, 0]);
});

it("keeps a bounded number of links to callers that it does not know", () => {
  const ids = Array.from({ length: 20 }, (_, i) => 100 + i);
  for (const id of ids) peers.greeted(id, nowhere(id));
  expect(ids.filter((id) => peers.link(id) !== undefined)).toEqual(ids.slice(4));
});

it("redials all peers once this node learns its own address", () => {
  peers.update([member(2)], "");
  peers.greeted(5, nowhere(5));
  const before = [peers.link(2), peers.link(5)];
  expect(before.map((link) => link?.handshake.address)).toEqual(["", ""]);
  peers.update([member(2)], "h:1");
  expect([peers.link(2), peers.link(5)].map((link) => link?.handshake.address)).toEqual(["h:1", "h:1"]);
  // Peers can still reply to a node that is no longer a member.
  peers.update([member(2)], "");
  expect(peers.link(2)?.handshake.address).toBe("h:1");
});

it("remembers a member's last working address across address changes of either node", async () => {
  peers.update([member(2)], "h:1");
  const reached = vi.spyOn(peers.link(2) ?? expect.fail(), "reachedAt", "get").mockReturnValue(nowhere(2));
  // The peer gets an address that it has not moved to yet. Then this node's own address change is appended
  // and applied.
  peers.update([{ ...member(2, nowhere(22)), before: [nowhere(2)] }], "h:1");
  peers.update([member(2, nowhere(22))], "h:1");
  peers.update([member(2, nowhere(22))], "h:11", true);
  expect(reached).toHaveBeenCalled();
  const link = peers.link(2) ?? expect.fail();
  expect(link.reachedAt).toBe(nowhere(2));
  peers.update([member(2, nowhere(22))], "h:11", true);
  // Nothing listens at the new address, so the link falls back to the old one.
  expect([peers.link(2) === link, link.address]).toEqual([true, nowhere(22)]);
  await eventually(() => link.address === nowhere(2));
});

it("reports possible message loss when a link is replaced", () => {
  const lost: number[] = [];
  peers.close();
  peers = new Peers({
    self: { ...firstStart, clusterId: 9, from: 1, incarnation: "aa" },
    logger: pino({ level: "silent" }),
    dialling: plainDialling,
    evidenceOf: () => ({ historyId: "", incarnation: "" }),
    lastSeen: { ipsOf: () => [], recordIp: () => undefined },
    onMessagesLost: (peer) => lost.push(peer),
    onBroken: () => undefined,
    onDisconnected: () => undefined,
    onRemoved: () => undefined,
    onDisowned: () => undefined,
  });
  peers.update([member(2), member(3)], "h:1");
  expect(lost).toEqual([]);
  peers.update([member(2), member(3)], "h:11", true);
  expect(lost).toEqual([2, 3]);
});

it("reports a peer as disconnected only when both connections have ended", () => {
  const ended = vi.spyOn(PeerLink.prototype, "hasEnded", "get").mockReturnValue(false);
  peers.update([member(2)], "h:1");
  peers.greeted(2, nowhere(2));
  // The peer opens a new stream before its old one ends.
  peers.greeted(2, nowhere(2));
  peers.left(2);
  peers.left(2);
  expect(disconnected).toEqual([]);
  peers.greeted(2, nowhere(2));
  ended.mockReturnValue(true);
  expect(disconnected).toEqual([]);
  peers.left(2);
  expect(disconnected).toEqual([2]);
});
