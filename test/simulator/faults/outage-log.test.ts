import { expect, it } from "vitest";
import { OutageLog } from "./outage-log.ts";

const cut = { kind: "cutClients", nodes: ["n1"], hitsLeader: true, untilMs: 6_000 };

it("counts an outage once, and only if it is judged before it heals", () => {
  const log = new OutageLog();
  log.began(cut);
  log.judged({ recovery: true, pairs: [] }, 6_000);
  expect(log.counts).toEqual({});
  log.began({ ...cut, untilMs: 16_000 });
  log.judged({ recovery: true, pairs: [] }, 12_100);
  log.judged({ recovery: true, pairs: [] }, 12_200);
  expect(log.counts).toEqual({ "judged cutClients of the leader": 1 });
});

it("counts only the open sessions of the nodes that fail", () => {
  const log = new OutageLog();
  const [open, closed] = [{}, {}];
  for (const stream of [open, open, closed]) log.sessionSeen(stream, { host: "n1", alive: true });
  log.sessionSeen({}, { host: "n1", alive: false });
  log.sessionSeen({}, { host: "n2", alive: true });
  log.streamClosed(closed);
  log.began(cut);
  expect(log.failedSessions).toBe(1);
});
