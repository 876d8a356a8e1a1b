import { PassThrough } from "node:stream";
import { expect, it, onTestFinished, vi } from "vitest";
import { bounds } from "./bounds.js";
import { UnreadResponses } from "./operations/limits/unread-responses.js";
import { PIECE_BYTES_MAX, slowPiecesSent, writeInPieces } from "./transport/piecewise-writes.js";

it("a read waits while a slow client reads, and is rejected once only fast and hung clients remain", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const unread = new UnreadResponses();
  unread.observeSlowClients(slowPiecesSent);
  const rejected = vi.fn();
  unread.paged.take({}, unread.paged.bytesMax, { name: "slow", assuredBytes: 0 });
  unread.paged.reserve(
    {},
    1e6,
    vi.fn(),
    { name: "next", assuredBytes: 0 },
    { isGone: () => false, rejected },
  );
  const response = [Buffer.alloc(20 * PIECE_BYTES_MAX)];

  let isHung = false;
  writeInPieces(new PassThrough(), response, (_, sent) => setTimeout(() => isHung || sent(), 1_000), vi.fn());
  await vi.advanceTimersByTimeAsync(4 * bounds.unreadStuckMs);
  expect(rejected).not.toHaveBeenCalled();

  isHung = true;
  setInterval(() => writeInPieces(new PassThrough(), response, (_, sent) => sent(), vi.fn()), 100);
  await vi.advanceTimersByTimeAsync(bounds.unreadStuckMs + 500);
  expect(rejected).toHaveBeenCalledOnce();
});
