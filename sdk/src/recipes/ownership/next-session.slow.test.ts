import { expect, it, vi } from "vitest";
import { eventually } from "../../../../test/eventually.ts";
import { expectWarnings } from "../../../../test/warnings.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { bounds } from "../../bounds.ts";
import { Overloaded } from "../../errors/quorate-error.ts";
import { untilAborted } from "../../process/abort-listeners.ts";
import { SessionSuccession } from "../../session/session-succession.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

it("long-running recipes resume after an outage in which too many calls waited for a session", async () => {
  expectWarnings("QUORATE_SESSION_EXPIRED");
  const node = await startNode();
  const client = await open(node);
  const stop = new AbortController();
  const { signal } = stop;
  const ended: unknown[] = [];
  const leading = client.runWhileLeading("/leader", "me", untilAborted, { signal });
  const cron = client.everyCron("/cron", "0 0 1 1 *", () => undefined, { signal });
  const running = [leading, cron].map((recipe) => recipe.catch((error) => ended.push(error)));
  await using registration = await client.register("/services/api", "127.0.0.1:1");
  const sessionKeys = (): number =>
    [...node.store.entries.values()].filter(({ lease }) => lease !== 0).length;
  await eventually(() => sessionKeys() === 3);

  const rejected = new Set<string>();
  const full = vi.spyOn(SessionSuccession.prototype, "ready").mockImplementation(async (action) => {
    rejected.add(action);
    throw new Overloaded(`${bounds.pendingOperationsMax} calls are already waiting for a session`);
  });
  await node.store.endLease(client.sessionId);
  node.breakSessions();
  await eventually(() => rejected.size === 3).finally(() => full.mockRestore());

  await eventually(() => sessionKeys() === 3 || ended.length > 0 || registration.signal.aborted);
  expect(ended).toEqual([]);
  expect(registration.signal.aborted).toBe(false);
  stop.abort();
  await Promise.all(running);
});

it("a consumer retries an acknowledgement that failed with Overloaded, so the message is not redelivered", async () => {
  const client = await open(await startNode());
  const queue = client.queue("/q");
  await queue.send("a");
  const attempts: number[] = [];
  await queue.consume(
    (_, message) => {
      attempts.push(message.attempt);
      if (message.attempt === 1) vi.spyOn(message, "done").mockRejectedValueOnce(new Overloaded("too many"));
    },
    { countMax: 1 },
  );
  expect(attempts).toEqual([1]);
  expect(await queue.count()).toMatchObject({ ready: 0, taken: 0 });
});
