import { create } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import { EntrySchema } from "#proto";
import { Entry } from "./entry.ts";

/** Builds an entry whose value is a view into a message of `messageBytes` bytes. */
function received(value: Uint8Array, messageBytes: number): Entry {
  const message = Buffer.allocUnsafeSlow(messageBytes);
  message.set(value, 100);
  return new Entry(create(EntrySchema, { path: "/a", value: message.subarray(100, 100 + value.length) }));
}

it("a retained value does not keep its whole message in memory", () => {
  for (const text of ["", "x", "a longer one"]) {
    const entry = received(Buffer.from(text), 4 * 1024 * 1024);
    expect(entry.text()).toBe(text);
    expect(entry.value.buffer.byteLength).toBeLessThan(2 * Buffer.poolSize);
    expect(Buffer.isBuffer(entry.value)).toBe(true);
  }
});

it("a value that fills most of its message is not copied", () => {
  const value = new Uint8Array(1024 * 1024).fill(7);
  expect(received(value, 1024 * 1024 + 200).value.buffer.byteLength).toBe(1024 * 1024 + 200);
});

it("text() returns the value as written, including a leading byte order mark", () => {
  const text = "\ufeffa,b\r\n";
  expect(received(new TextEncoder().encode(text), 200).text()).toBe(text);
  expect(received(new TextEncoder().encode('\ufeff{"a":1}'), 200).json()).toEqual({ a: 1 });
});

it("transferring a value cannot detach the message buffer that it shares", () => {
  const message = Buffer.allocUnsafeSlow(20_000).fill(7);
  const halves = [message.subarray(0, 10_000), message.subarray(10_000)];
  const [first, second] = halves.map((value) => new Entry(create(EntrySchema, { path: "/a", value })));
  const { buffer } = first?.value ?? new Uint8Array();
  const { port1, port2 } = new MessageChannel();
  expect(() => port1.postMessage(buffer, [Object(buffer)])).toThrow(
    expect.objectContaining({ name: "DataCloneError" }),
  );
  for (const port of [port1, port2]) port.close();
  expect([first?.value[0], second?.value[0]]).toEqual([7, 7]);
});

it("an entry's value is a Buffer, even when empty", () => {
  const { value } = new Entry(create(EntrySchema, { path: "/a" }));
  expect(Buffer.isBuffer(value) && value.equals(Buffer.alloc(0))).toBe(true);
});
