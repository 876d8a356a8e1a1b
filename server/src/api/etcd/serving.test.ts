import { PassThrough } from "node:stream";
import { afterEach, expect, it, vi } from "vitest";
import { WatchResponseSchema } from "#proto/etcd";
import { bounds } from "../../bounds.ts";
import { unlimited } from "../../operations/limits/limiters.ts";
import { RequestClient } from "../../operations/origin.ts";
import { destroyWhenStalled } from "../../transport/stall-timeout.ts";
import { LongResponse } from "./responses/long-response.ts";
import type { Form } from "./responses/long-writing.ts";
import { Serving } from "./serving.ts";

const SLICES = 5;

const emitSlices: Form = function* (_, emit) {
  for (let slice = 0; slice < SLICES; slice++) {
    emit(Buffer.alloc(100_000));
    yield;
  }
};

function startSend() {
  vi.useFakeTimers();
  const output = new PassThrough().on("error", () => undefined);
  destroyWhenStalled(output);
  const serving = new Serving({ leader: 1 }, {} as never, { runLater: (step) => step() });
  const response = new LongResponse(WatchResponseSchema, {} as never, "events", []);
  const outcome = serving
    .send(response, emitSlices, new RequestClient({ user: "" }, "", unlimited), output)
    .then(
      () => "sent",
      () => "cancelled",
    );
  return { output, outcome };
}

afterEach(() => {
  vi.useRealTimers();
});

it("a streamed response is cancelled if its client stops reading", async () => {
  const { output, outcome } = startSend();
  await vi.advanceTimersByTimeAsync(bounds.clientStalledMs);
  expect([await outcome, output.destroyed]).toEqual(["cancelled", true]);
});

it("a streamed response is completed however long a slow client takes", async () => {
  const { output, outcome } = startSend();
  for (let slice = 0; slice <= SLICES; slice++) {
    await vi.advanceTimersByTimeAsync(bounds.clientStalledMs * 0.9);
    output.read();
  }
  expect(await outcome).toBe("sent");
});
