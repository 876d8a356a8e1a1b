import { Writable } from "node:stream";
import { Metadata, status } from "@grpc/grpc-js";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { SaveSnapshotResponse } from "#proto";
import { bounds } from "../../../bounds.ts";
import type { History } from "../history-binding.ts";
import { snapshotCall } from "./snapshot-call.ts";

const PIECES = 3;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Starts a download whose client takes `readMs` to read each piece. */
function download(readMs: number) {
  const seen: { pieces: number; isSending: boolean; error?: Error } = { pieces: 0, isSending: true };
  const stream = new Writable({
    objectMode: true,
    write({ data }: SaveSnapshotResponse, _encoding, read) {
      if (data === undefined) return read();
      seen.pieces += 1;
      setTimeout(read, readMs);
    },
  }).on("error", (error) => Object.assign(seen, { error }));
  const serve = snapshotCall({ historyId: "" } as History, {
    async send(_user, receiver) {
      try {
        receiver.accepted();
        for (let i = 0; i < PIECES; i++) await receiver.write(new Uint8Array(1), PIECES);
      } finally {
        seen.isSending = false;
      }
    },
  });
  const call = Object.assign(stream, { metadata: new Metadata(), cancelled: false, sendMetadata: vi.fn() });
  serve(call as unknown as Parameters<typeof serve>[0]);
  return { seen, call };
}

it("ends a snapshot whose stream is destroyed while a piece is unread", async () => {
  const { seen, call } = download(10 * bounds.clientStalledMs);
  await vi.advanceTimersByTimeAsync(bounds.clientStalledMs);
  expect(seen).toEqual({ pieces: 1, isSending: true });
  call.emit("cancelled");
  await vi.advanceTimersByTimeAsync(0);
  expect(seen).toMatchObject({ pieces: 1, isSending: false, error: { code: status.CANCELLED } });
});

it("completes a snapshot however long a slow client takes", async () => {
  const { seen } = download(2 * bounds.clientStalledMs);
  await vi.advanceTimersByTimeAsync(PIECES * 2 * bounds.clientStalledMs);
  expect(seen).toEqual({ pieces: PIECES, isSending: false });
  expect(vi.getTimerCount()).toBe(0);
});
