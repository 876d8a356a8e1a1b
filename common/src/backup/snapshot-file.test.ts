import { randomBytes } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { expect, it } from "vitest";
import { encodeSnapshotFile, InvalidSnapshot, SnapshotReader, snapshotBytes } from "./snapshot-file.ts";

const state = randomBytes(100);
const header = {
  created: "2026-01-01",
  revision: 7,
  history: "ab",
  member: "n1",
  serverVersion: "1",
  stateBytes: 100,
};
const file = await buffer(encodeSnapshotFile(header, [state]));

function read(bytes: Buffer, pieceBytes = 1_000): object {
  const reader = new SnapshotReader();
  const parts: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += pieceBytes)
    parts.push(reader.add(bytes.subarray(at, at + pieceBytes)));
  return { header: reader.end(), state: Buffer.concat(parts) };
}

it.each([1, 7, 4_096, 4_200, 10_000])("round-trips a snapshot file in chunks of %i bytes", (pieceBytes) => {
  expect(file.length).toBe(snapshotBytes(header));
  expect(read(file, pieceBytes)).toEqual({ header, state });
});

it("rejects every truncation, every changed byte, and trailing data", () => {
  for (const [at, byte] of file.entries()) {
    expect(() => read(file.subarray(0, at))).toThrow(InvalidSnapshot);
    expect(() => read(Buffer.from(file).fill(byte ^ 1, at, at + 1))).toThrow(InvalidSnapshot);
  }
  expect(() => read(Buffer.concat([file, Buffer.alloc(1)]))).toThrow("trailing data");
});

it("rejects a snapshot in a newer format with advice to upgrade", () => {
  const newer = Buffer.from(file.toString("latin1").replace('"format":1', '"format":2'), "latin1");
  expect(() => read(newer)).toThrow("newer version");
});
