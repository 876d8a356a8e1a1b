import { expect, it } from "vitest";
import { HeaderLine } from "./header-line.ts";

const leases = ["", 'a"}],\\', "b"].map((user, at) => ({ id: at + 1, ttlMs: 9, remainingMs: 5, user }));
const first = { quorateBackup: 2, created: ',"leases":[', revision: 7, history: null, quotas: [] };
const auth = { enabled: true, isSaved: true };

function parse(text: string, pieceLength: number) {
  const found = [];
  const line = new HeaderLine((lease) => found.push(lease));
  for (let at = 0; at < text.length; at += pieceLength) line.add(text.slice(at, at + pieceLength));
  return { found, count: line.leases, head: line.end() };
}

it.each([
  ["last", { ...first, auth, leases }],
  ["before other fields", { ...first, leases, auth }],
  ["absent", { ...first, auth }],
])("parses a header whose leases are %s, in pieces of any length", (_, header) => {
  const text = `${JSON.stringify(header)}\n`;
  const expected = { found: header.leases ?? [], count: header.leases?.length, head: { ...first, auth } };
  for (let length = 1; length <= text.length; length += 1) expect(parse(text, length)).toEqual(expected);
});

it("hands each lease over before the line has ended, and rejects a line that ends there", () => {
  const text = JSON.stringify({ ...first, leases }).slice(0, -2);
  expect(parse(text, 10)).toEqual({ found: leases, count: 3, head: undefined });
});
