import { expect, it } from "vitest";
import { decodeBatch, encodeBatch } from "../../codec/command-codec.js";
import { downgradeCommand, formatOfCommand } from "../../codec/command-format.js";
import { type Command, type Grant, LEASE_ID_MAX, StateMachine } from "../../state-machine/index.js";
import { MemoryState } from "../../storage/state/memory-state.js";
import { withFirstLeaseId } from "./first-lease-id.js";
import { sessionless } from "./proposals.js";

const grant: Grant = { kind: "grant", ttlMs: 10_000, lease: 0, session: false };

function proposed(body: Grant, level: number): Command | undefined {
  return downgradeCommand(withFirstLeaseId(sessionless(body)), (format) => format <= level);
}

/** Returns the ID of the first lease in a new cluster at the given feature level. */
function firstIdAt(level: number): number {
  const command = proposed(grant, level);
  const bytes = encodeBatch({ origin: 1n, batchId: 1, commands: command === undefined ? [] : [command] });
  const [result] = new StateMachine(new MemoryState()).apply(
    1,
    1,
    decodeBatch(bytes, level).commands,
  ).results;
  if (result?.kind !== "grant") throw new Error("no lease was granted");
  return Number(result.lease);
}

it.each([1, 12, 13])("new clusters at level %i generate different lease ids, all safe integers", (level) => {
  const ids = Array.from({ length: 20 }, () => firstIdAt(level));
  expect(new Set(ids).size).toBe(20);
  expect(ids.filter((id) => Number.isSafeInteger(id) && id > LEASE_ID_MAX === level >= 13)).toEqual(ids);
});

it("with older members, sessions use the old format and restored leases are not proposed", () => {
  const session = proposed({ ...grant, session: true }, 12);
  expect(session?.body).toEqual({ ...grant, session: true });
  expect(session && formatOfCommand(session)).toBe(1);
  expect(proposed({ ...grant, lease: 7, restored: { remainingMs: 0, owner: "" } }, 12)).toBeUndefined();
});
