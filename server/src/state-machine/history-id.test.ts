import { expect, it } from "vitest";
import { put, TestMachine } from "./machine.test-support.ts";

it("the first command that sets the history id wins", () => {
  const t = new TestMachine();
  expect(t.machine.historyId).toBe("");
  t.run({ kind: "historyId", id: "aa" });
  const { hash } = t.machine;
  t.run({ kind: "historyId", id: "bb" });
  expect(t.machine.historyId).toBe("aa");
  expect(t.machine.hash).toBe(hash);
});

it("the history id is part of the state hash", () => {
  const machines = ["aa", "bb"].map((id) => {
    const t = new TestMachine();
    t.run(put("/a", "1"));
    const { hash } = t.machine;
    t.run({ kind: "historyId", id });
    expect(t.machine.hash).not.toBe(hash);
    return t.machine.hash;
  });
  expect(machines[0]).not.toBe(machines[1]);
});

it("the history id is written in one delta, and restored from disk", () => {
  const t = new TestMachine();
  t.run({ kind: "historyId", id: "aa" });
  expect(t.machine.takeDelta().historyId).toBe("aa");
  expect(t.machine.takeDelta().historyId).toBeUndefined();
  const other = new TestMachine();
  other.run({ kind: "historyId", id: "aa" });
  other.flush();
  other.run(put("/a", "1"));
  other.flush();
  other.restart();
  expect(other.machine.historyId).toBe("aa");
});

it("a state with a renewed history id equals one that always had that id and continues the old one", () => {
  const [renewed, begun] = ["aa", "bb"].map((id) => {
    const t = new TestMachine();
    t.run(put("/a", "1"));
    t.run({ kind: "historyId", id });
    t.machine.takeDelta();
    return t.machine;
  });
  renewed?.renewHistory("bb", 1);
  expect(renewed?.hash).not.toBe(begun?.hash);
  const body = { kind: "raise", revision: 0, continues: ["aa"] };
  begun?.apply(3, 1, [{ sessionId: 0, sequence: 0, lowestPending: 0, body }]);
  expect(renewed?.hash).toBe(begun?.hash);
  expect(renewed?.takeDelta().historyId).toBe("bb");
});

it("remembers the latest histories that it continues, each once, across a restart", () => {
  const t = new TestMachine();
  t.run({ kind: "historyId", id: "cc" });
  for (let retry = 0; retry < 2; retry++) t.run({ kind: "raise", revision: 0, continues: ["bb", "aa"] });
  t.machine.renewHistory("dd", 1);
  t.flush();
  t.restart();
  expect(t.machine.continuedHistories).toEqual(["cc", "bb", "aa"]);
  for (let restore = 0; restore < 100; restore++) t.machine.renewHistory(String(restore), 1);
  expect(t.machine.continuedHistories).toHaveLength(64);
  expect(t.machine.continuedHistories[0]).toBe("98");
});
