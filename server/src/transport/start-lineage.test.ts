import { expect, it } from "vitest";
import { isAcceptedStart, lineageText, parseLineage, type StartLineage, startText } from "./start-lineage.ts";

const lineage = (number: number, ...nonces: string[]): StartLineage => ({
  number,
  nonce: nonces[0] ?? "",
  before: nonces.slice(1),
});

it("accepts a peer's process start if it is the recorded start or a later one on the same directory", () => {
  const known = lineage(4, "d", "c");
  expect(isAcceptedStart(lineage(4, "d", "c"), known)).toBe(true);
  expect(isAcceptedStart(lineage(5, "e", "d", "c"), known)).toBe(true);
  expect(isAcceptedStart(lineage(7, "1", "f", "e", "d"), known)).toBe(true);
  // The nonce history does not reach back to the recorded start, because the peer was away for long or
  // earlier starts kept no nonces.
  expect(isAcceptedStart(lineage(7, "1", "f", "e"), known)).toBe(true);
});

it("rejects an older process start, and any start on a stale copy of the directory however often it was restarted", () => {
  const known = lineage(4, "d", "c");
  expect(isAcceptedStart(lineage(3, "c", "b"), known)).toBe(false);
  expect(isAcceptedStart(lineage(4, "x", "c"), known)).toBe(false);
  expect(isAcceptedStart(lineage(5, "y", "x", "c"), known)).toBe(false);
  expect(isAcceptedStart(lineage(7, "1", "z", "y", "x", "c"), known)).toBe(false);
});

it("a restart history round-trips through text, and malformed text is rejected", () => {
  const sent = lineage(7, "1a", "2b", "3c");
  expect(parseLineage(lineageText(sent))).toEqual(sent);
  expect(parseLineage(startText(sent))).toEqual(lineage(7, "1a"));
  for (const text of ["", "7", "7-", "-1a", "x-1a", "7-1a.", "7-1a.xyz", "7-1a-2b"]) {
    expect(parseLineage(text)).toBeUndefined();
  }
});
