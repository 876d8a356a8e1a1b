import { describe, expect, it } from "vitest";
import { acknowledgement, type Command, SESSION_RESERVED_BYTES } from "../../state-machine/index.ts";
import { SESSION_RESERVE_LEVEL as LEVEL } from "../../state-machine/limits.ts";
import { del, put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { SessionWrites } from "../session-writes.ts";
import { acknowledgeResults } from "./acknowledgements.ts";

const large = put("/large", "x".repeat(SESSION_RESERVED_BYTES), { returnPrevious: true });

/** A session that retains the large results of its writes 1 and 2. */
function retainingNode(level = LEVEL, t = new TestMachine()) {
  t.reachLevel(level);
  t.run(large);
  const sessionId = t.session();
  t.on(sessionId, 1, large);
  t.on(sessionId, 2, large);
  const submitted: Command[] = [];
  const writes = new SessionWrites();
  const node = {
    machine: t.machine,
    submit(command: Command, done: (result: unknown) => void) {
      submitted.push(command);
      done(t.command(command));
    },
  };
  const report = (lowestPending: number): void =>
    acknowledgeResults(node as never, writes, { user: "", sessionId, lowestPending });
  return { t, sessionId, submitted, writes, report };
}

describe("an idle session", () => {
  it("releases the results that its client has received, with one command", () => {
    const { t, submitted, report } = retainingNode();
    report(3);
    report(3);
    expect(t.machine.roughResultBytes).toBe(0);
    expect(submitted).toHaveLength(1);
  });

  it("keeps the result that its client still waits for", () => {
    const { t, sessionId, report } = retainingNode();
    const { revision } = t.machine;
    report(2);
    expect(t.on(sessionId, 2, large)).toMatchObject({ kind: "put", revision });
    expect(t.on(sessionId, 1, large)).toMatchObject({ code: "SEQUENCE_FORGOTTEN" });
  });

  it("can use its next sequence number, whatever its client has reported", () => {
    const { t, sessionId, report } = retainingNode();
    report(1_000);
    expect(t.on(sessionId, 3, put("/next"))).toMatchObject({ kind: "put" });
  });

  it("proposes nothing while a write is in flight", () => {
    const busy = retainingNode();
    busy.writes.begin(busy.sessionId);
    busy.report(3);
    expect(busy.submitted).toEqual([]);
  });
});

it.each([LEVEL - 1, LEVEL])("at level %i, an acknowledgement leaves its sequence number unused", (level) => {
  const { t, sessionId } = retainingNode(level);
  const command = { sessionId, sequence: 3, lowestPending: 3, fence: undefined, body: acknowledgement };
  expect(t.command(command)).toMatchObject({ code: "OVERLOADED" });
  expect(t.machine.roughResultBytes).toBe(0);
  expect(t.on(sessionId, 3, put("/next"))).toMatchObject({ kind: "put" });
});

it.each([
  [LEVEL - 1, "error"],
  [LEVEL, "delete"],
])("at level %i, another session's delete beside a full cluster limit returns %s", (level, kind) => {
  const { t } = retainingNode(level, new TestMachine({ resultBytesMax: 2 * SESSION_RESERVED_BYTES }));
  expect(t.on(t.session(), 1, del("/lock"))).toMatchObject({ kind });
});
