import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { PeerMessageSchema } from "@quorate/proto";
import { expect, it } from "vitest";
import type { Message } from "../raft/index.js";
import { toPeerMessage, toRaftMessage } from "./peer-codec.js";

const answer: Message = { kind: "heartbeatResult", term: 3, readRound: 2, tick: 7 };

it.each([
  { diskLow: true, unwatched: false, heldRevision: 42 },
  { diskLow: false, unwatched: true, heldRevision: Number.POSITIVE_INFINITY },
])("a heartbeat response carries the disk status and held revision: %o", (told) => {
  const { message } = fromBinary(PeerMessageSchema, toBinary(PeerMessageSchema, toPeerMessage(answer, told)));
  const { diskLow, unwatched, heldRevision } = told;
  expect(message).toMatchObject({
    case: "heartbeatResult",
    value: { diskLow, unwatched, heldRevision: heldRevision === 42 ? 42n : 0n },
  });
  expect(toRaftMessage(message)).toEqual(answer);
});
