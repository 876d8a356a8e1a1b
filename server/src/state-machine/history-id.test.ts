import { expect, it } from "vitest";
import { put, TestMachine } from "./machine.test-support.js";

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

it("a state with a renewed history id equals one that always had that id", () => {
  const [renewed, begun] = ["aa", "bb"].map((id) => {
    const t = new TestMachine();
    t.run(put("/a", "1"));
    t.run({ kind: "historyId", id });
    t.machine.takeDelta();
    return t.machine;
  });
  renewed?.renewHistory("bb", 1);
  expect(renewed?.hash).toBe(begun?.hash);
  expect(renewed?.takeDelta().historyId).toBe("bb");
});
