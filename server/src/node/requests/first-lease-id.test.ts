import { expect, it } from "vitest";
import { decodeBatch, encodeBatch } from "../../codec/command-codec.ts";
import { LEASE_ID_MAX, StateMachine } from "../../state-machine/index.ts";
import { MemoryState } from "../../storage/state/memory-state.ts";
import { withFirstLeaseId } from "./first-lease-id.ts";
import { sessionless } from "./proposals.ts";

/** Returns the ID of the first lease in a new cluster. */
function firstId(): number {
  const command = withFirstLeaseId(sessionless({ kind: "grant", ttlMs: 10_000, lease: 0, session: false }));
  const { commands } = decodeBatch(encodeBatch({ origin: 1n, batchId: 1, commands: [command] }));
  const [result] = new StateMachine(new MemoryState()).apply(1, 1, commands).results;
  if (result?.kind !== "grant") throw new Error("no lease was granted");
  return Number(result.lease);
}

it("new clusters generate different lease ids, all safe integers", () => {
  const ids = Array.from({ length: 20 }, firstId);
  expect(new Set(ids).size).toBe(20);
  expect(ids.filter((id) => Number.isSafeInteger(id) && id > LEASE_ID_MAX)).toEqual(ids);
});
