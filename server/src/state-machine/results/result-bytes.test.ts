import { expect, it } from "vitest";
import { bytes, del, put, range, TestMachine, txn } from "../machine.test-support.ts";
import type { Result } from "./result.ts";
import { boundedResult, resultBytes } from "./result-bytes.ts";

function results(): { readonly deleted: Result; readonly read: Result } {
  const t = new TestMachine();
  for (const name of ["1", "2", "3"]) t.run(put(`/a/${name}`, "x".repeat(1_000)));
  const read = t.run(
    txn(
      [],
      [range("/a/", { end: "/a0" }), range("/a/", { end: "/a0" }), put("/b", "", { returnPrevious: true })],
    ),
  );
  const deleted = t.run(del("/a", { subtree: true, returnPrevious: true }));
  return { deleted, read };
}

it("does not truncate a result that fits in one response", () => {
  const { deleted, read } = results();
  expect(boundedResult(deleted)).toBe(deleted);
  expect(boundedResult(read)).toBe(read);
});

it("truncates a delete's previous entries, but keeps the total count", () => {
  const { deleted } = results();
  const cut = boundedResult(deleted, 2_500);
  expect(cut).toMatchObject({ deleted: 3, previous: [{ key: "/a/1" }, { key: "/a/2" }] });
  expect(resultBytes(cut)).toBeLessThan(2_500 + 64);
  expect(boundedResult(deleted, 100)).toMatchObject({
    previous: [{ key: "/a/1", value: bytes(""), valueOmitted: true }],
  });
});

it("a transaction's reads share the size limit in order, and each returns at least one entry", () => {
  const { read } = results();
  const cut = boundedResult(read, 2_500);
  expect(cut).toMatchObject({
    results: [
      { entries: [{ key: "/a/1" }, { key: "/a/2" }], more: true, count: 3 },
      { entries: [{ entry: { valueOmitted: true } }], more: true, count: 3 },
      { kind: "put", previous: undefined },
    ],
  });
});
