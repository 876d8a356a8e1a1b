import { PassThrough } from "node:stream";
import { expect, it, vi } from "vitest";
import { listenForKeys } from "./keys.js";

it("a digit kills a node, unless it is part of pasted text or of another key's sequence", () => {
  const stdin = Object.assign(new PassThrough(), { isTTY: true, setRawMode() {} });
  vi.spyOn(process, "stdin", "get").mockReturnValue(stdin);
  const killNode = vi.fn();
  const keys = listenForKeys({ quit() {}, restart() {}, killNode });
  for (const input of ["\u001b[3~", "127.0.0.1", "0", "2"]) stdin.emit("data", Buffer.from(input));
  keys.close();
  expect(killNode.mock.calls).toEqual([[2]]);
});
