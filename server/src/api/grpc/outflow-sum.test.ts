import { expect, it } from "vitest";
import { operationBounds } from "../../operations/bounds.ts";
import { UnsentBytes } from "../../operations/limits/unsent-bytes.ts";
import { Outflow } from "./outflow.ts";

const REPLY_BYTES = 100_000;

/** A stream whose client reads only when the test says so. */
function stream(node: UnsentBytes) {
  const unsent: (() => void)[] = [];
  const ignore = (): void => undefined;
  const call = { write: (_: string, sent: () => void) => unsent.push(sent), pause: ignore, resume: ignore };
  const outflow = new Outflow<string>(call, node, ignore);
  /** Writes until the stream is blocked, and returns the bytes written. */
  const fill = (): number => {
    let bytes = 0;
    for (; !outflow.blocked; bytes += REPLY_BYTES) {
      outflow.reserve(REPLY_BYTES);
      outflow.write("reply", REPLY_BYTES);
    }
    return bytes;
  };
  const read = (): void => {
    for (const sent of unsent.splice(0)) sent();
  };
  return { outflow, fill, read };
}

it("beyond the node's limit, each further stream that is not read holds only one reply", () => {
  const node = new UnsentBytes();
  const total = Array.from({ length: 200 }, () => stream(node).fill()).reduce((sum, bytes) => sum + bytes);
  expect(total).toBeLessThanOrEqual(operationBounds.streamsUnsentBytesMax + 200 * REPLY_BYTES);
});

it("a stream that is read continues, however many others are not", () => {
  const node = new UnsentBytes();
  for (let at = 0; at < 200; at++) stream(node).fill();
  const { outflow, fill, read } = stream(node);
  expect(fill()).toBeGreaterThan(0);
  read();
  expect(outflow.blocked).toBe(false);
});

it("idle streams lose their exemption from the stall timeout until the node is below its limit", () => {
  const node = new UnsentBytes();
  const idle = Array.from({ length: 16 }, () => stream(node).outflow);
  const small = stream(node).outflow;
  for (const outflow of idle) outflow.reserve(operationBounds.streamsUnsentBytesMax / 16 - 1);
  expect(idle.every(({ holdsLittle }) => holdsLittle)).toBe(true);
  small.reserve(1_000);
  expect(idle.some(({ blocked, holdsLittle }) => blocked || holdsLittle)).toBe(false);
  expect(small.holdsLittle).toBe(true);
  idle.pop()?.close();
  expect(idle.every(({ holdsLittle }) => holdsLittle)).toBe(true);
});

it("closed streams return their share once, even if their replies are sent later", () => {
  const node = new UnsentBytes();
  const usual = stream(new UnsentBytes()).fill();
  const closed = Array.from({ length: 20 }, () => stream(node));
  for (const { fill } of closed) fill();
  for (const { outflow } of [...closed, ...closed]) outflow.close();
  for (const { read } of closed) read();
  const after = Array.from({ length: 20 }, () => stream(node).fill());
  expect([after.at(0), after.at(-1)]).toEqual([usual, REPLY_BYTES]);
});
