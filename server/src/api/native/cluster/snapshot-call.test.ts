import { Writable } from "node:stream";
import { Metadata, status } from "@grpc/grpc-js";
import type { SaveSnapshotResponse } from "@quorate/proto";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { bounds } from "../../../bounds.js";
import type { History } from "../history-binding.js";
import { snapshotCall } from "./snapshot-call.js";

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
  return seen;
}

it("cancels a snapshot whose client has stopped reading", async () => {
  const seen = download(10 * bounds.physicalBackupStalledMs);
  await vi.advanceTimersByTimeAsync(bounds.physicalBackupStalledMs - 1);
  expect(seen).toEqual({ pieces: 1, isSending: true });
  await vi.advanceTimersByTimeAsync(1);
  expect(seen).toMatchObject({
    pieces: 1,
    isSending: false,
    error: { code: status.CANCELLED, details: expect.stringContaining("stopped reading") },
  });
});

it("applies the time limit to each piece, not to the whole snapshot", async () => {
  const seen = download(bounds.physicalBackupStalledMs - 1);
  await vi.advanceTimersByTimeAsync(PIECES * bounds.physicalBackupStalledMs);
  expect(seen).toEqual({ pieces: PIECES, isSending: false });
  expect(vi.getTimerCount()).toBe(0);
});
