import { expect, it } from "vitest";
import { isAcceptedStart, lineageText, parseLineage, type StartLineage, startText } from "./start-lineage.js";

const lineage = (number: number, ...nonces: string[]): StartLineage => ({
  number,
  nonce: nonces[0] ?? "",
  before: nonces.slice(1),
});

it("accepts a start lineage that equals or descends from the recorded one", () => {
  const known = lineage(4, "d", "c");
  expect(isAcceptedStart(lineage(4, "d", "c"), known)).toBe(true);
  expect(isAcceptedStart(lineage(5, "e", "d", "c"), known)).toBe(true);
  expect(isAcceptedStart(lineage(7, "1", "f", "e", "d"), known)).toBe(true);
  // Its nonces do not reach back to the recorded start: the peer was away for long, or earlier starts kept
  // none.
  expect(isAcceptedStart(lineage(7, "1", "f", "e"), known)).toBe(true);
});

it("rejects an older start lineage, and that of a copied directory however often it was started", () => {
  const known = lineage(4, "d", "c");
  expect(isAcceptedStart(lineage(3, "c", "b"), known)).toBe(false);
  expect(isAcceptedStart(lineage(4, "x", "c"), known)).toBe(false);
  expect(isAcceptedStart(lineage(5, "y", "x", "c"), known)).toBe(false);
  expect(isAcceptedStart(lineage(7, "1", "z", "y", "x", "c"), known)).toBe(false);
});

it("a start lineage round-trips through text, and malformed text is rejected", () => {
  const sent = lineage(7, "1a", "2b", "3c");
  expect(parseLineage(lineageText(sent))).toEqual(sent);
  expect(parseLineage(startText(sent))).toEqual(lineage(7, "1a"));
  for (const text of ["", "7", "7-", "-1a", "x-1a", "7-1a.", "7-1a.xyz", "7-1a-2b"]) {
    expect(parseLineage(text)).toBeUndefined();
  }
});
