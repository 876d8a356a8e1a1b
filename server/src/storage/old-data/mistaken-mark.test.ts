import { expect, it } from "vitest";
import { encodeBatch } from "../../codec/command-codec.ts";
import type { SetMember } from "../../state-machine/index.ts";
import { isMarkMistaken } from "./mistaken-mark.ts";

const own: SetMember = {
  kind: "member",
  memberId: 1,
  name: "n1",
  incarnation: "aa",
  peerAddress: "h:1",
  clientEndpoint: "c:1",
  format: 15,
};
const tooOld = { ...own, format: 14 };

/** The log has `record` at index 2 of 3, and returns one entry for each read. */
function judge(record: SetMember, { appliedIndex = 0, bound = own } = {}): boolean {
  const entries = (index: number) => {
    const commands =
      index === 2 ? [{ sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body: record }] : [];
    return [
      {
        index,
        term: 1,
        kind: "commands" as const,
        data: encodeBatch({ origin: 1n, batchId: index, commands }),
      },
    ];
  };
  return isMarkMistaken(
    own,
    { entries, lastIndex: () => 3 },
    { appliedIndex, clusterLevel: 15, member: () => bound },
  );
}

it("clears the mark of a node that stopped at its own record, which was below the cluster's level", () => {
  expect(judge(tooOld)).toBe(true);
  expect(judge(tooOld, { appliedIndex: 1 })).toBe(true);
});

it("keeps the mark if the node has run past that record", () => {
  expect(judge(tooOld, { appliedIndex: 2 })).toBe(false);
});

it("keeps the mark if the member is bound to another directory", () => {
  expect(judge(tooOld, { bound: { ...own, incarnation: "bb" } })).toBe(false);
});

it("takes no other record as evidence", () => {
  const others = [own, { ...own, format: 0 }, { ...tooOld, memberId: 2, incarnation: "bb" }];
  expect(others.map((record) => judge(record))).toEqual([false, false, false]);
});
