import { expect, it } from "vitest";
import { withOwners } from "./contender-details.ts";

const contenders = (count) =>
  Array.from({ length: count }, (_, at) => ({
    entry: { path: `/lock/${at + 1}`, lease: at + 1, version: 1 },
  }));

/** A node at which the user owns session 1, and which looks up the others with `lookUp`. */
const reader = (lookUp) => ({
  leaseStatus: async (id, options) => (id === 1 ? { client: "own" } : lookUp(options.lockEntry)),
  async *leases() {
    yield { id: 1, client: "own" };
  },
});

it.each([2, 200])("finds the processes of other users among %i contenders", async (count) => {
  const found = await withOwners(
    reader((lockEntry) => ({ client: lockEntry })),
    contenders(count),
  );
  expect(found.map(({ client }) => client)).toEqual([
    "own",
    ...found.slice(1).map(({ entry }) => entry.path),
  ]);
});

it("marks the contenders whose processes a node does not show", async () => {
  const denial = Object.assign(new Error("no"), { code: "PERMISSION_DENIED" });
  const found = await withOwners(
    reader(() => Promise.reject(denial)),
    contenders(2),
  );
  expect(found.map(({ client, clientDenied }) => [client, clientDenied])).toEqual([
    ["own", undefined],
    [undefined, true],
  ]);
});
