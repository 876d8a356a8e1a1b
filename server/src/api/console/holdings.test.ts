import { expect, it } from "vitest";
import { LeaseService } from "#proto";
import { holdings } from "./holdings.ts";
import { fakeReader } from "./reader.test-support.ts";

/** A fake node with one key on each of its leases. */
const nodeWith = (leases: number) =>
  fakeReader({
    call(desc, { leaseId, after, limit }) {
      if (desc !== LeaseService.method.leases)
        return { remainingMs: 9n, keyCount: 1n, paths: [`/${leaseId}`] };
      const rest = Array.from({ length: leases }, (_, at) => BigInt(at + 1)).slice(Number(after));
      const page = rest.slice(0, Number(limit)).map((id) => ({ leaseId: id, user: "ann" }));
      return { leases: page, more: rest.length > page.length };
    },
  });

it("lists sessions with their owners and addresses", async () => {
  expect(await holdings({}, nodeWith(2), async () => new Map([[2n, "10.0.0.7:1"]]))).toMatchObject({
    leases: [
      { user: "ann", address: null, paths: ["/1"] },
      { user: "ann", address: "10.0.0.7:1", paths: ["/2"] },
    ],
  });
});

it("lists them in pages", async () => {
  const nobody = async () => new Map();
  expect(await holdings({}, nodeWith(150), nobody)).toMatchObject({ after: "100" });
  expect((await holdings({ after: "100" }, nodeWith(150), nobody)).leases).toHaveLength(50);
});
