import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { nobody } from "../../../operations/auth/callers.ts";
import { unlimited } from "../../../operations/limits/limiters.ts";
import { RequestClient } from "../../../operations/origin.ts";
import { LeaderLoss } from "../leader-loss.ts";
import { keepAliveMethod } from "./lease-methods.ts";

it("a keepalive stream reads no more requests while its client reads no responses", async () => {
  const keepAlive = (_: unknown, ids: readonly unknown[], done: (outcome: object) => void): void =>
    done({ kind: "keptAlive", ttlsMs: ids.map(() => 5_000) });
  const loss = new LeaderLoss({ leader: 1, leaderlessMs: 0 }, 1_000);
  const unread: (() => void)[] = [];
  const flow = { isPaused: false };
  const handler = keepAliveMethod({ keepAlive } as never, { now: () => undefined } as never, loss).open({
    client: new RequestClient({ user: "" }, "127.0.0.1:1", unlimited),
    caller: nobody,
    write: (_, sent) => void unread.push(sent),
    pause: () => Object.assign(flow, { isPaused: true }),
    resume: () => Object.assign(flow, { isPaused: false }),
    end: () => undefined,
  });
  const request = { $typeName: "etcdserverpb.LeaseKeepAliveRequest", ID: 1n };
  for (let round = 0; round < 100; round += 1) {
    for (let at = 0; at < 1_000 && !flow.isPaused; at += 1) handler.request(request);
    await nextTurn();
  }
  expect(flow.isPaused).toBe(true);
  expect(unread.length).toBeLessThan(20_000);
  for (const sent of unread.splice(0)) sent();
  await nextTurn();
  expect(flow.isPaused).toBe(false);
});
