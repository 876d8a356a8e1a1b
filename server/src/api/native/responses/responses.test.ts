import { describe, expect, it } from "vitest";
import { codecOf, TxnResponseSchema } from "#proto";
import { bounds } from "../../../bounds.ts";
import { ResponseBudget } from "../../../operations/reads/response-budget.ts";
import type { TxnOperation } from "../../../state-machine/index.ts";
import { del, put, range, TestMachine, txn } from "../../../state-machine/machine.test-support.ts";
import { responseBytes } from "./response-bytes.ts";
import { toDeleteResponse, toTxnResponse } from "./responses.ts";

const MIB = 1_048_576;
const wire = codecOf(TxnResponseSchema);

function machineOf(count: number): TestMachine {
  const test = new TestMachine();
  for (let i = 0; i < count; i++) test.run({ ...put(`/d/${i}`), value: new Uint8Array(MIB) });
  return test;
}

function answerTo(test: TestMachine, ...then: TxnOperation[]): ReturnType<typeof toTxnResponse> {
  const asked = txn([], then);
  const result = test.run(asked);
  if (result.kind !== "txn") throw new Error(`not a transaction's result: ${result.kind}`);
  return toTxnResponse(asked, result, new ResponseBudget());
}

describe("responses", () => {
  it("a recursive delete returns as many deleted entries as fit, and the total count", () => {
    const test = machineOf(9);
    const result = test.run(del("/d", { subtree: true, returnPrevious: true }));
    if (result.kind !== "delete") throw new Error(`not a delete's result: ${result.kind}`);
    const { deleted, previous } = toDeleteResponse(result, new ResponseBudget());
    expect(deleted).toBe(9);
    expect(previous.map(({ path, value }) => [path, value.length])).toEqual([
      ["/d/0", MIB],
      ["/d/1", MIB],
      ["/d/2", MIB],
    ]);
  });

  it("a transaction response omits values beyond the size limit, and flags the omission", () => {
    const test = machineOf(8);
    const answer = answerTo(
      test,
      ...Array.from({ length: 6 }, (_, i) => range(`/d/${i}`)),
      { ...put("/d/6", "new"), returnPrevious: true },
      del("/d/7", { returnPrevious: true }),
      range("/d/", { end: "/d0", limit: 100 }),
    );
    const entries = answer.results.flatMap(({ result }) => {
      switch (result.case) {
        case "get":
          return [result.value.entry];
        case "put":
          return [result.value.previous];
        case "delete":
          return result.value.previous;
        case "list":
          expect(result.value.more).toBe(true);
          return result.value.nodes.map((node) => node.entry);
        default:
          throw new Error(`unexpected ${result.case}`);
      }
    });
    expect(entries.map((entry) => entry?.valueOmitted)).toEqual([
      ...[false, false, false],
      ...[true, true, true, true, true, true],
    ]);
    expect(entries.map((entry) => entry?.value.length)).toEqual([MIB, MIB, MIB, 0, 0, 0, 0, 0, 0]);
    expect(wire.encode(answer).length).toBeLessThan(bounds.responseBytesMax + 65_536);
  });

  it("the estimated size of a response is close to its encoded size", () => {
    const test = machineOf(3);
    const answer = answerTo(test, range("/d/0"), range("/d/", { end: "/d0", limit: 100 }));
    const wireBytes = wire.encode(answer).length;
    const weighed = responseBytes({ case: "txn", value: answer });
    expect(weighed).toBeGreaterThanOrEqual(wireBytes);
    expect(weighed).toBeLessThan(wireBytes + 4_096);
  });
});
