import { expect, test } from "vitest";
import { checkLinearizability } from "../checkers/linearizability.ts";
import { decodeLockCall } from "../history/object-history.ts";
import { readHistory } from "../history/operations.ts";
import { lockModel } from "./lock.ts";

/** Returns the verdict for a sequential history of these calls. */
function verdictOf(...calls: readonly [f: string, token: number, result?: boolean][]): string {
  const events = calls.flatMap(([f, value, result]) => [
    { process: 0, type: "invoke", f, value },
    { process: 0, type: "ok", f, value, result },
  ]);
  const { operations } = readHistory(events.map((event) => JSON.stringify(event)).join("\n"), decodeLockCall);
  return checkLinearizability(lockModel, operations).kind;
}

test("an owner may lose the lock, but not while its lease is alive", () => {
  expect(verdictOf(["acquire", 1], ["confirm", 1], ["acquire", 2], ["write", 1, false])).toBe("ok");
  expect(verdictOf(["acquire", 1], ["acquire", 2], ["write", 1, false], ["confirm", 1])).toBe("illegal");
});
