import { describe, expect, it } from "vitest";
import { HistoryCheck } from "./history-check.ts";

const old = { name: "c1", era: 1, history: "aa" };

describe("HistoryCheck", () => {
  it("lets a client read only values written under its own history ID, with no data loss in between", () => {
    const book = new HistoryCheck();
    expect(() => book.seen(old, book.valueOf(old, 7), "get")).not.toThrow();
    expect(() => book.seen(old, "2/aa/7", "get")).toThrow("HISTORY");
    expect(() => book.seen(old, "1/bb/7", "get")).toThrow("HISTORY");
  });

  it("accepts a cached value only if it was written under the history ID that the cache reports", () => {
    const book = new HistoryCheck();
    expect(() => book.kept(old, "aa", "1/aa/7")).not.toThrow();
    expect(() => book.kept(old, "bb", "2/bb/7")).toThrow("does not continue its own");
    book.isContinued = true;
    expect(() => book.kept(old, "bb", "2/bb/7")).not.toThrow();
    expect(() => book.kept(old, "bb", "1/aa/7")).toThrow("HISTORY");
  });

  it("accepts a response to a client from before a data loss only if its request was sent before the loss", () => {
    const book = new HistoryCheck();
    expect(() => book.answered(old, 5, "get")).not.toThrow();
    book.ended(1, 10);
    expect(() => book.answered(old, 9, "get")).not.toThrow();
    expect(() => book.answered(old, 10, "get")).toThrow("HISTORY");
    expect(() => book.answered({ ...old, era: 2 }, 11, "get")).not.toThrow();
  });

  it("accepts HISTORY_CHANGED only after the cluster lost its data, and from then on no other error", () => {
    const book = new HistoryCheck();
    expect(() => book.toldOfChange(old, "get")).toThrow("HISTORY");
    expect(() => book.endedBy(old, "SESSION_EXPIRED", "session")).not.toThrow();
    book.ended(1, 10);
    expect(() => book.toldOfChange(old, "get")).not.toThrow();
    expect(() => book.endedBy(old, "HISTORY_CHANGED", "session")).not.toThrow();
    expect(() => book.endedBy(old, "SESSION_EXPIRED", "session")).toThrow("HISTORY");
    expect(() => book.endedBy(old, "", "watch")).toThrow("HISTORY");
  });
});
