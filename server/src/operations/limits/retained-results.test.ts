import { expect, it } from "vitest";
import { bounds } from "../../bounds.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { checkRetainedBytes } from "./retained-results.ts";

const MIB = 1_048_576;

it("a node without memory rejects only large results, and more results of the sessions that retain many", () => {
  const t = new TestMachine();
  const body = put("/large", "x".repeat(MIB), { returnPrevious: true });
  t.run(body);
  const idle = Array.from({ length: bounds.sessionResultBytesMax / MIB + 1 }, () => t.session());
  for (const session of idle) t.on(session, 1, body);
  const node = { machine: t.machine, memory: { freeBytes: MIB } };
  const codeOf = (sessionId: number, returnedBytes: number): string | undefined =>
    checkRetainedBytes(node, { user: "", sessionId, body, returnedBytes })?.code;
  const [other, first = 0] = [t.session(), ...idle];
  expect([0, 2_000, MIB].map((bytes) => codeOf(other, bytes))).toEqual([
    undefined,
    undefined,
    "SESSION_FULL",
  ]);
  expect([0, 2_000].map((bytes) => codeOf(first, bytes))).toEqual([undefined, "SESSION_FULL"]);
  node.memory.freeBytes = 100 * MIB;
  expect(codeOf(first, MIB)).toBeUndefined();
});
