import { expect, it } from "vitest";
import { del, put, range, TestMachine } from "./machine.test-support.ts";

const RAISED = 1_000_000_000;

/** Creates a state with one overwritten key and one deleted key. */
function written(): TestMachine {
  const t = new TestMachine();
  for (const command of [put("/a", "1"), put("/a", "2"), put("/b"), del("/b")]) t.run(command);
  return t;
}

it("raising the revision compacts all earlier revisions and keeps the current keys", () => {
  const t = written();
  expect(t.run({ kind: "raise", revision: RAISED })).toEqual({ kind: "done", revision: RAISED });
  for (const revision of [1, 4, 5, RAISED - 1]) {
    expect(t.machine.read(range("/a", { revision }))).toMatchObject({ code: "COMPACTED", revision: RAISED });
  }
  expect(t.text("/a")).toBe("2");
  expect(t.text("/a", RAISED)).toBe("2");
  expect(t.machine.historyBytes).toBe(0);
  // Fencing tokens are revisions, so the next token is higher than all earlier ones.
  expect(t.run(put("/lock", "", { sequential: true }))).toMatchObject({ revision: RAISED + 1 });
});

it("raising the revision is idempotent", () => {
  const t = written();
  t.run({ kind: "raise", revision: RAISED });
  t.run(put("/a", "3"));
  const { hash } = t.machine;
  expect(t.run({ kind: "raise", revision: RAISED })).toEqual({ kind: "done", revision: RAISED + 1 });
  expect(t.machine.hash).toBe(hash);
  expect(t.text("/a", RAISED)).toBe("2");
});

it("rejects raising the revision so high that too few revisions remain", () => {
  const t = written();
  for (const revision of [-1, 2 ** 52 + 1]) {
    expect(t.run({ kind: "raise", revision })).toMatchObject({ code: "INVALID_ARGUMENT" });
  }
  expect(t.machine.revision).toBe(4);
});

it("a raised revision survives a restart", () => {
  const t = written();
  t.flush();
  t.run({ kind: "raise", revision: RAISED });
  const { hash } = t.machine;
  t.flush();
  t.restart();
  expect(t.machine.hash).toBe(hash);
  t.run(put("/a", "3"));
  t.run(put("/a", "4"));
  t.flush();
  t.restart();
  expect([t.text("/a", RAISED), t.text("/a", RAISED + 1), t.text("/a")]).toEqual(["2", "3", "4"]);
});
