import { PassThrough } from "node:stream";
import { afterEach, expect, it, vi } from "vitest";
import { listenForKeys } from "./keys.ts";

afterEach(() => vi.useRealTimers());

/** Sends the inputs `gapMs` apart, and returns the positions of the nodes that they kill. */
function killedBy(inputs: readonly string[], gapMs: number, isTTY = true): number[] {
  vi.useFakeTimers();
  const stdin = Object.assign(new PassThrough(), { isTTY, setRawMode() {} });
  vi.spyOn(process, "stdin", "get").mockReturnValue(stdin);
  const killed: number[] = [];
  const keys = listenForKeys({ quit() {}, restart() {}, killNode: (position) => killed.push(position) });
  for (const input of inputs) {
    stdin.emit("data", Buffer.from(input));
    vi.advanceTimersByTime(gapMs);
  }
  vi.runAllTimers();
  keys.close();
  return killed;
}

it("a digit kills a node, unless it is part of pasted text or of another key's sequence", () => {
  expect(killedBy(["\u001b[3~", "127.0.0.1", "0", "2", "1"], 1_000)).toEqual([2, 1]);
});

it.each(["127.0.0.1", "cat n1.log", "\u001b[3~"])("%j kills no node if it arrives key by key", (text) => {
  expect(killedBy([...text], 200)).toEqual([]);
});

it("a digit from a pipe kills no node", () => {
  expect(killedBy(["1"], 1_000, false)).toEqual([]);
});
