import { setImmediate as nextIteration } from "node:timers/promises";
import { expect, it } from "vitest";
import { bounds } from "../../../bounds.ts";
import { SWEPT_WATCHES_MAX } from "../../../node/watches/sweeps.ts";
import { put } from "../../../state-machine/machine.test-support.ts";
import { apiBounds } from "../../bounds.ts";
import { watchedStore } from "./watch-stream.test-support.ts";

const endings = {
  close: ({ stream }) => stream.closed(),
  "lose their permission": ({ deny }) => deny(() => true),
  "lose their token": ({ stream }) => stream.fail({ code: "UNAUTHENTICATED", message: "" } as never),
} satisfies Record<string, (client: ReturnType<ReturnType<typeof watchedStore>["open"]>) => void>;

it.each([
  [1, apiBounds.etcdWatchesPerStreamMax, "close"],
  [1, bounds.watchesPerStreamMax, "lose their permission"],
  [1, bounds.watchesPerStreamMax, "lose their token"],
  [10_000, 3, "close"],
] as const)("removes watches in slices when %i streams with %i each %s", async (streams, watches, ending) => {
  const { hub, run, open } = watchedStore();
  const clients = Array.from({ length: streams }, open);
  for (const client of clients) for (let n = 0; n < watches; n++) client.watch(`/d/${n}`);
  let left = streams * watches;
  expect(hub.count).toBe(left);
  for (const client of clients) endings[ending](client);
  expect(left - hub.count).toBeLessThanOrEqual(SWEPT_WATCHES_MAX);
  // Change a key whose watch is still waiting to be removed.
  run(put(`/d/${watches - 1}/key`));
  for (left = hub.count; left > 0; left = hub.count) {
    await nextIteration();
    expect(left - hub.count).toBeLessThanOrEqual(SWEPT_WATCHES_MAX);
  }
  expect(clients.flatMap(({ sent }) => sent.filter(({ count }) => count > 0))).toEqual([]);
});
