import { randomBytes } from "node:crypto";
import { Writable } from "node:stream";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { bounds } from "../bounds.ts";
import { destroyWhenStalled, tolerateStall } from "./stall-timeout.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** An output whose client reads at this rate. */
function reading(bytesPerSecond: number) {
  const received: Buffer[] = [];
  const output = new Writable({
    writev(chunks, done) {
      const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk));
      received.push(bytes);
      if (bytesPerSecond > 0) setTimeout(done, (1_000 * bytes.length) / bytesPerSecond);
    },
    write(chunk: Buffer, encoding, done) {
      writev?.call(this, [{ chunk, encoding }], done);
    },
  }).on("error", () => undefined);
  const writev: Writable["_writev"] = output._writev;
  destroyWhenStalled(output);
  return { output, received };
}

it.each([10, 5_000_000])(
  "destroys an output whose client does not read a write of %i bytes",
  async (bytes) => {
    const { output } = reading(0);
    output.end(Buffer.alloc(bytes));
    await vi.advanceTimersByTimeAsync(bounds.clientStalledMs - 1);
    expect(output.destroyed).toBe(false);
    await vi.advanceTimersByTimeAsync(1);
    expect(output.destroyed).toBe(true);
  },
);

it("completes writes that take a slow client many timeouts, and keeps an idle output", async () => {
  const { output, received } = reading(8_000);
  const writes = [3_000_000, 1, 40_000, 2_000_000, 7].map((bytes) => randomBytes(bytes));
  for (const bytes of writes) output.write(bytes);
  await vi.advanceTimersByTimeAsync(20 * bounds.clientStalledMs);
  expect([output.destroyed, output.writableLength]).toEqual([false, 0]);
  expect(Buffer.concat(received).equals(Buffer.concat(writes))).toBe(true);
});

it("hands a thousand outputs that are not read only a small part of their writes, in steps", async () => {
  const value = Buffer.alloc(1_000_000);
  const clients = Array.from({ length: 1_000 }, () => reading(0));
  for (const { output } of clients) output.write(value);
  const begun = (): number => clients.filter(({ received }) => received.length > 0).length;
  expect(begun()).toBeLessThan(200);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(begun()).toBe(1_000);
  expect(Buffer.concat(clients.flatMap(({ received }) => received)).length).toBeLessThan(50_000_000);
  for (const { output } of clients) output.destroy();
  await vi.advanceTimersByTimeAsync(0);
  expect(vi.getTimerCount()).toBe(0);
});

it("keeps a stalled output only for as long as it holds little memory", async () => {
  const { output } = reading(0);
  let holdsLittle = true;
  tolerateStall(output, () => holdsLittle);
  output.write("event");
  await vi.advanceTimersByTimeAsync(10 * bounds.clientStalledMs);
  expect(output.destroyed).toBe(false);
  holdsLittle = false;
  await vi.advanceTimersByTimeAsync(bounds.clientStalledMs);
  expect([output.destroyed, vi.getTimerCount()]).toEqual([true, 0]);
});

it.each([0.5, 3])("gives a write the whole timeout, %d timeouts after the previous one", async (idle) => {
  const { output } = reading(1);
  output.write("a");
  await vi.advanceTimersByTimeAsync(idle * bounds.clientStalledMs);
  output.write(Buffer.alloc(10_000));
  await vi.advanceTimersByTimeAsync(bounds.clientStalledMs - 1);
  expect(output.destroyed).toBe(false);
  await vi.advanceTimersByTimeAsync(1);
  expect(output.destroyed).toBe(true);
});
