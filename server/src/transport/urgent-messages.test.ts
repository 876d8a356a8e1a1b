import { create } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import { type PeerMessage, PeerMessageSchema } from "#proto";
import { UrgentMessages } from "./urgent-messages.ts";

const HEARTBEAT_MS = 100;

type Kind = NonNullable<PeerMessage["message"]["case"]>;

/** Splits one batch of message kinds into those sent on the urgent stream and the rest. */
function sort(sorter: UrgentMessages, kinds: readonly Kind[], nowMs: number): unknown[][] {
  const messages = kinds.map((kind) => create(PeerMessageSchema, { message: { case: kind, value: {} } }));
  const { urgent, others } = sorter.sort(messages, nowMs);
  return [urgent, others].map((each) => each.map(({ message }) => message.case));
}

it.each([
  ["appendEntries", "heartbeat"],
  ["appendEntriesResult", "heartbeatResult"],
] as const)(
  "under a steady load of %s, sends a %s on the urgent stream twice per interval",
  (entries, heartbeat) => {
    const sorter = new UrgentMessages(HEARTBEAT_MS);
    const apartAtMs: number[] = [];
    for (let nowMs = 0; nowMs < 2 * HEARTBEAT_MS; nowMs += 5) {
      const [urgent = [], others = []] = sort(sorter, [entries, heartbeat], nowMs);
      expect([...others, ...urgent]).toEqual([entries, heartbeat]);
      if (urgent.length > 0) apartAtMs.push(nowMs);
    }
    expect(apartAtMs).toEqual([0, 50, 100, 150]);
  },
);

it("a heartbeat that is not batched with entries always uses the urgent stream", () => {
  const sorter = new UrgentMessages(HEARTBEAT_MS);
  sort(sorter, ["heartbeat"], 0);
  expect(sort(sorter, ["heartbeat"], 1)).toEqual([["heartbeat"], []]);
  expect(sort(sorter, ["propose", "heartbeatResult"], 2)).toEqual([["heartbeatResult"], ["propose"]]);
});

it("urgent messages other than heartbeats always use the urgent stream", () => {
  const sorter = new UrgentMessages(HEARTBEAT_MS);
  sort(sorter, ["heartbeat"], 0);
  const single = ["requestVote", "timeoutNow", "readIndex", "readIndexResult", "renewLeases"] as const;
  expect(sort(sorter, ["appendEntries", "heartbeat", ...single], 1)).toEqual([
    single,
    ["appendEntries", "heartbeat"],
  ]);
});
