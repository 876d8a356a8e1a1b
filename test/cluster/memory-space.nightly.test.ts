import { expect, it } from "vitest";
import { op, SpaceExceeded } from "#sdk";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

/** Heap size in megabytes: small enough to fill quickly, but larger than the in-memory part of the log. */
const HEAP_MB = 256;

/** A value small enough to be stored on the heap. */
const VALUE = "v".repeat(1_000);

/** Keys per request, and the number of concurrent requests. */
const KEYS_PER_PUT = 50;
const PUTS_AT_A_TIME = 2;

/** Far more puts than fit in the heap. */
const PUTS_MAX = 10_000;

/** Number of separately deletable parts of the test data. */
const PARTS = 8;

it("a node with a full heap rejects puts instead of crashing, can restart, and recovers after deletes", async () => {
  const env = { NODE_OPTIONS: `--max-old-space-size=${HEAP_MB}` };
  await using cluster = await LocalCluster.start({ nodes: 1, env, defaultTimeouts: true });
  await using client = await cluster.connect({ requestTimeoutMs: 30_000 });
  let refusal: unknown;
  let written = 0;
  const fill = async (): Promise<void> => {
    while (refusal === undefined && written < PUTS_MAX) {
      const directory = `/k/${written % PARTS}/${written++}`;
      const then = Array.from({ length: KEYS_PER_PUT }, (_, key) => op.put(`${directory}/${key}`, VALUE));
      await client.txn({ then }).catch((error: unknown) => {
        refusal ??= error;
      });
    }
  };
  await Promise.all(Array.from({ length: PUTS_AT_A_TIME }, fill));
  expect(refusal).toBeInstanceOf(SpaceExceeded);
  expect((await cluster.answer(0)).memoryLow).toBe(true);

  await cluster.shutDown(0);
  cluster.launch(0);
  expect((await client.get("/k/0/0/0"))?.text()).toBe(VALUE);

  for (let part = 0; part < PARTS - 2; part++) await client.delete(`/k/${part}`, { recursive: true });
  await eventually(
    () =>
      client.put("/after", VALUE).then(
        () => true,
        () => false,
      ),
    "puts to be taken again",
  );
});
