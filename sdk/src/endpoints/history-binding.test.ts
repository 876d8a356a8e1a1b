import { describe, expect, it } from "vitest";
import { HistoryChanged } from "../errors/quorate-error.ts";
import { HistoryBinding } from "./history-binding.ts";

const [a, b] = ["aaaaaaaaaaaaaaaa", "bbbbbbbbbbbbbbbb"];

describe("a client's binding to a history", () => {
  it("binds to the history ID of the first response that has one", () => {
    const binding = new HistoryBinding();
    expect(binding.mismatch("", "", "n1")).toBeUndefined();
    expect(binding.id).toBe("");
    expect(binding.mismatch(a, "", "n1")).toBeUndefined();
    expect([binding.id, binding.named(undefined)]).toEqual([a, a]);
    expect(binding.mismatch(b, a, "n2")).toBeInstanceOf(HistoryChanged);
    // A request sent before the binding is still rejected if its response has another history ID.
    expect(binding.mismatch(b, "", "n2")).toBeInstanceOf(HistoryChanged);
    expect(binding.id).toBe(a);
  });

  it("binds to the application's history ID before any response", () => {
    const binding = new HistoryBinding(a);
    expect(binding.named(undefined)).toBe(a);
    expect(binding.mismatch(b, a, "n1")).toBeInstanceOf(HistoryChanged);
    expect(binding.mismatch(a, a, "n1")).toBeUndefined();
  });

  it("rejects a response without a history ID if the request specified one", () => {
    const binding = new HistoryBinding(a);
    expect(binding.mismatch("", a, "n1")).toBeInstanceOf(HistoryChanged);
    // The request was sent before the client knew the history ID, to a node that did not have one yet.
    expect(binding.mismatch("", "", "n1")).toBeUndefined();
  });

  it("rejects a call for another history ID, and does not bind to an ID that only a call specifies", () => {
    const binding = new HistoryBinding();
    expect(binding.named(b)).toBe(b);
    expect(binding.id).toBe("");
    expect(binding.mismatch(a, b, "n1")).toBeInstanceOf(HistoryChanged);
    expect(binding.mismatch(a, "", "n1")).toBeUndefined();
    expect(() => binding.named(b)).toThrow(HistoryChanged);
    expect(binding.named(a)).toBe(a);
  });
});
