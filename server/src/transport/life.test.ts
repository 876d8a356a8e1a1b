import { expect, it } from "vitest";
import { isHeeded, lifeText, lineageText, parseLife, type StartLineage } from "./life.js";

const life = (number: number, ...nonces: string[]): StartLineage => ({
  number,
  nonce: nonces[0] ?? "",
  before: nonces.slice(1),
});

it("accepts a start lineage that equals or descends from the recorded one", () => {
  const known = life(4, "d", "c");
  expect(isHeeded(life(4, "d", "c"), known)).toBe(true);
  expect(isHeeded(life(5, "e", "d", "c"), known)).toBe(true);
  expect(isHeeded(life(7, "1", "f", "e", "d"), known)).toBe(true);
  // Its nonces do not reach back to the recorded start: the peer was away for long, or earlier starts kept
  // none.
  expect(isHeeded(life(7, "1", "f", "e"), known)).toBe(true);
});

it("rejects an older start lineage, and that of a copied directory however often it was started", () => {
  const known = life(4, "d", "c");
  expect(isHeeded(life(3, "c", "b"), known)).toBe(false);
  expect(isHeeded(life(4, "x", "c"), known)).toBe(false);
  expect(isHeeded(life(5, "y", "x", "c"), known)).toBe(false);
  expect(isHeeded(life(7, "1", "z", "y", "x", "c"), known)).toBe(false);
});

it("a start lineage round-trips through text, and malformed text is rejected", () => {
  const sent = life(7, "1a", "2b", "3c");
  expect(parseLife(lineageText(sent))).toEqual(sent);
  expect(parseLife(lifeText(sent))).toEqual(life(7, "1a"));
  for (const text of ["", "7", "7-", "-1a", "x-1a", "7-1a.", "7-1a.xyz", "7-1a-2b"]) {
    expect(parseLife(text)).toBeUndefined();
  }
});
