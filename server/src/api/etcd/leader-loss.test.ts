import { status } from "@grpc/grpc-js";
import { expect, it, vi } from "vitest";
import { Watch } from "#proto/etcd";
import { eventuallyPasses } from "../../../../test/eventually.ts";
import { nobody } from "../../operations/auth/callers.ts";
import { stream } from "../../operations/calls.ts";
import { RequestError } from "../../operations/errors.ts";
import { unlimited } from "../../operations/limits/limiters.ts";
import { RequestClient } from "../../operations/origin.ts";
import { checked } from "./checked-method.ts";
import { asStreamError, etcdError, etcdErrorOf } from "./errors.ts";
import { LeaderLoss } from "./leader-loss.ts";
import { streaming } from "./method.ts";

const client = new RequestClient({ user: "" }, "127.0.0.1:1", unlimited);
const noQuorum = new RequestError("NO_QUORUM", "no leader");

it("a request waits for the next leader", async () => {
  const node = { leader: 0, leaderlessMs: 1 };
  const attempt = vi.fn().mockRejectedValueOnce(noQuorum).mockResolvedValue("applied");
  const response = new LeaderLoss(node, 60_000).retryOnLeaderLoss(client, attempt);
  node.leader = 2;
  expect(await response).toBe("applied");
});

it("a request is not retried if it may have been applied, or if the node has long been without a leader", async () => {
  for (const [error, leaderlessMs] of [
    [new RequestError("OUTCOME_UNKNOWN", "the leader changed"), 0],
    [noQuorum, 180_000],
  ] as const) {
    const attempt = vi.fn().mockRejectedValue(error);
    const loss = new LeaderLoss({ leader: 2, leaderlessMs }, 60_000);
    await expect(loss.retryOnLeaderLoss(client, attempt)).rejects.toBe(error);
    expect(attempt).toHaveBeenCalledOnce();
  }
});

it("losing the leader ends only the streams whose clients require a leader", async () => {
  const handler = { request: vi.fn(), finished: vi.fn(), closed: vi.fn() };
  const loss = new LeaderLoss({ leader: 0, leaderlessMs: 3_000 }, 1_000);
  const watch = streaming(Watch.method.watch, stream, () => handler);
  const method = checked(watch, () => undefined, [loss.monitor]);
  const [plain, requiring] = [false, true].map((needsLeader) => {
    const calls = { write: vi.fn(), pause: vi.fn(), resume: vi.fn(), end: vi.fn() };
    if ("open" in method) method.open({ client, caller: nobody, needsLeader, ...calls });
    return calls.end;
  });
  await eventuallyPasses(() => expect(requiring).toHaveBeenCalledWith(etcdError("noLeader")));
  expect(plain).not.toHaveBeenCalled();
  expect(handler.closed).toHaveBeenCalledOnce();
});

it.each(["NO_QUORUM", "OVERLOADED", "UNAVAILABLE", "OUTCOME_UNKNOWN"] as const)(
  "clientv3 reopens a stream that ends with %s",
  (code) => {
    const error = asStreamError(etcdErrorOf({ code, message: "temporary" }), false);
    expect(error.code).toBe(status.UNAVAILABLE);
    expect(error.message).not.toBe(etcdError("noLeader").message);
  },
);
