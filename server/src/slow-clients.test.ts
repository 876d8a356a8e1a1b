import { PassThrough } from "node:stream";
import { expect, it, onTestFinished, vi } from "vitest";
import { operationBounds } from "./operations/bounds.ts";
import { UnreadResponses } from "./operations/limits/unread-responses.ts";
import { areSlowClientsReading, PIECE_BYTES_MAX, writeInPieces } from "./transport/piecewise-writes.ts";

it("a read waits while a slow client reads, and is reported once nearly all clients hang", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const unread = new UnreadResponses();
  unread.observeSlowClients(areSlowClientsReading);
  const stalled = vi.fn();
  unread.paged.take({}, unread.paged.bytesMax, { name: "slow", assuredBytes: 0 });
  unread.paged.reserve({}, 1e6, vi.fn(), { name: "next", assuredBytes: 0 }, { isGone: () => false, stalled });
  const response = [Buffer.alloc(20 * PIECE_BYTES_MAX)];

  writeInPieces(new PassThrough(), response, (_, sent) => setTimeout(sent, 1_000), vi.fn());
  await vi.advanceTimersByTimeAsync(4 * operationBounds.unreadStalledMs);
  expect(stalled).not.toHaveBeenCalled();

  for (let hung = 0; hung < 20; hung++) writeInPieces(new PassThrough(), response, vi.fn(), vi.fn());
  setInterval(() => writeInPieces(new PassThrough(), response, (_, sent) => sent(), vi.fn()), 100);
  await vi.advanceTimersByTimeAsync(operationBounds.unreadStalledMs + 500);
  expect(stalled).toHaveBeenCalledOnce();
});
