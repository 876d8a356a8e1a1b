import { create } from "@bufbuild/protobuf";
import { afterEach, expect, it, vi } from "vitest";
import { PeerMessageSchema } from "#proto";
import { transportBounds } from "./bounds.ts";
import { SendQueue } from "./send-queue.ts";

afterEach(() => void vi.restoreAllMocks());

const proposal = (bytes: number) =>
  create(PeerMessageSchema, { message: { case: "propose", value: { batches: [new Uint8Array(bytes)] } } });

function sending() {
  const immediates = vi.spyOn(globalThis, "setImmediate");
  const requestLengths: number[] = [];
  const queue = new SendQueue({ write: ({ messages }) => requestLengths.push(messages.length), cancel() {} });
  const wakesLoop = () => immediates.mock.results.some(({ value }) => value.hasRef());
  return { queue, requestLengths, wakesLoop };
}

it("writes one request in a turn, and wakes the event loop only for messages that wait", async () => {
  const { queue, requestLengths, wakesLoop } = sending();
  queue.send([proposal(1)]);
  expect([requestLengths, wakesLoop()]).toEqual([[1], false]);
  queue.send([proposal(1)]);
  queue.send([proposal(1)]);
  expect([requestLengths, wakesLoop()]).toEqual([[1], true]);
  await new Promise(setImmediate);
  expect([requestLengths, wakesLoop()]).toEqual([[1, 2], false]);
});

it("wakes the event loop for messages that did not fit in the request", () => {
  const { queue, requestLengths, wakesLoop } = sending();
  queue.send([proposal(1), proposal(transportBounds.peerBatchBytesMax)]);
  expect([requestLengths, wakesLoop()]).toEqual([[1], true]);
});
