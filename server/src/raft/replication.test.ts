import { expect, test } from "vitest";
import type { RaftCore } from "./core.js";
import { Progress } from "./progress.js";
import { sendEntries } from "./replication.js";

test("a lagging follower is sent entries in bounded bursts, continued on each response", () => {
  const sent: number[] = [];
  const log = {
    lastIndex: 100,
    committed: 0,
    term: () => 1,
    entries: (index: number) => [{ index, term: 1, kind: "commands", data: new Uint8Array(1) }],
  };
  const send = (_to: number, { previousIndex }: { previousIndex: number }) => sent.push(previousIndex + 1);
  const raft = { log, send, term: 1, config: { appendBytesMax: 1 } } as unknown as RaftCore;
  const progress = new Progress(1, { inflightMessagesMax: 256, inflightBytesMax: 1_000, electionTicks: 10 });
  progress.becomeReplicate();
  sendEntries(raft, 2, progress);
  const first = sent.length;
  expect(first).toBeLessThan(10);
  for (let answered = 1; answered <= 100; answered += 1) {
    progress.accepted(answered);
    sendEntries(raft, 2, progress);
  }
  expect(sent).toEqual(Array.from({ length: 100 }, (_, at) => at + 1));
});
