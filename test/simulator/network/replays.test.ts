import { Metadata } from "@grpc/grpc-js";
import { expect, it, vi } from "vitest";
import { Replays } from "./replays.ts";

function handshake(from: number, to: number) {
  const metadata = new Metadata();
  metadata.set("quorate-from", String(from));
  metadata.set("quorate-to", String(to));
  return metadata;
}

it.each([
  ["the same members", handshake(2, 1), ["old", "new"]],
  ["a replacement of the sender", handshake(4, 1), ["new"]],
  ["a replacement of the recipient", handshake(2, 4), ["new"]],
])("replays on a newer stream of %s only what those members exchanged", (_members, newer, expected) => {
  const due = [];
  const world = { after: (_ms, _process, _name, replay) => due.push(replay) };
  const network = { random: { chance: () => true, between: () => 1 }, messageFaults: { replayRate: 1 } };
  const replays = new Replays(world, network);
  const replayed = [];
  replays.sent("n2", "n1", handshake(2, 1), "old", vi.fn());
  replays.sent("n2", "n1", newer, "new", (message) => replayed.push(message));
  for (const replay of due) replay();
  expect(replayed).toEqual(expected);
});
