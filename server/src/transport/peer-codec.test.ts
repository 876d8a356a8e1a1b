import { fromBinary } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import { codecOf, PeerMessageSchema } from "#proto";
import type { Message } from "../raft/index.ts";
import { toPeerMessage, toRaftMessage } from "./peer-codec.ts";

const { encode } = codecOf(PeerMessageSchema);
const answer: Message = { kind: "heartbeatResult", term: 3, readRound: 2, tick: 7 };

it.each([
  { diskLow: true, unwatched: false, heldRevision: 42 },
  { diskLow: false, unwatched: true, heldRevision: Number.POSITIVE_INFINITY },
])("a heartbeat response carries the disk status and held revision: %o", (told) => {
  const { message } = fromBinary(PeerMessageSchema, encode(toPeerMessage(answer, told)));
  const { diskLow, unwatched, heldRevision } = told;
  expect(message).toMatchObject({
    case: "heartbeatResult",
    value: { diskLow, unwatched, heldRevision: heldRevision === 42 ? 42n : 0n },
  });
  expect(toRaftMessage(message)).toEqual(answer);
});

const acknowledged = { index: 2 ** 53 - 1, term: 2 };
const entries = [{ index: 5, term: 3, kind: "commands", data: Buffer.of(1) }] as const;

it.each<Message>([
  {
    kind: "appendEntries",
    term: 3,
    previousIndex: 4,
    previousTerm: 2,
    commitIndex: 1,
    entries,
    acknowledged,
  },
  { kind: "appendEntries", term: 3, previousIndex: 0, previousTerm: 0, commitIndex: 0, entries: [] },
  { kind: "heartbeat", term: 3, commitIndex: 1, readRound: 2, stalled: true, heardTick: 0, acknowledged },
  { kind: "heartbeat", term: 3, commitIndex: 1, readRound: 2, stalled: false, heardTick: 7 },
])("keeps the presence of optional fields: %j", (sent) => {
  const bytes = encode(toPeerMessage(sent, { diskLow: false, unwatched: false, heldRevision: 1 }));
  expect(toRaftMessage(fromBinary(PeerMessageSchema, bytes).message)).toEqual(sent);
});
