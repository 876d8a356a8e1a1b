import { expect, it, vi } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { Quorate } from "./quorate.ts";

const { startNode, open } = scriptedCluster();

type Begin = (client: Quorate, work: (signal: AbortSignal) => void) => Promise<unknown>;

it.each<[string, Begin]>([
  ["runWhileLeading", (client, work) => client.runWhileLeading("/leader", "a", work)],
  ["everyCron", (client, work) => client.everyCron("/cron", "* * * * * *", work)],
  ["partitions", (client, work) => client.partitions("/work", 1, work, { settleMs: 1 })],
  ["consume", (client, work) => client.queue("/queue").consume(work)],
])(
  "the work of %s sees an aborted signal immediately after blocking the event loop for too long",
  async (_, begin) => {
    const client = await open(await startNode());
    await client.queue("/queue").send("1");
    const seen: boolean[] = [];
    const begun = begin(client, (signal) => {
      if (seen.length > 0) return;
      seen.push(signal.aborted);
      const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 11_000);
      seen.push(signal.aborted);
      clock.mockRestore();
    });
    // The recipe rejects when the client is closed.
    begun.catch(() => undefined);
    await eventually(() => seen.length > 0);
    expect(seen).toEqual([false, true]);
  },
);
