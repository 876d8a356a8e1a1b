import { expect, it } from "vitest";
import { operationBounds } from "../bounds.ts";
import { isProblem } from "../errors.ts";
import { unlimited } from "../limits/limiters.ts";
import { RequestClient } from "../origin.ts";
import { keepAlive } from "./keep-alive.ts";

type Node = Parameters<typeof keepAlive>[0];

/** Renews leases as "ann" on a node where all odd lease IDs belong to another user. */
async function renewed(ids: readonly number[]) {
  const parts: number[] = [];
  const refused = { kind: "error", code: "PERMISSION_DENIED", message: "not yours" } as const;
  const node = {
    machine: {
      leaseAliases: { resolve: (id: number) => id },
      auth: { checkLease: (_user: string, id: number) => (id % 2 === 1 ? refused : undefined) },
      leaseWithoutKeys: (id: number) => ({ id, secretHash: "" }),
    },
    renewLeases: (own: readonly number[], _peek: boolean, done: (ttlsMs: number[]) => void) => {
      parts.push(own.length);
      done(own.map((id) => id * 10));
    },
  } as unknown as Node;
  const answer = await new Promise<Parameters<Parameters<typeof keepAlive>[3]>[0]>((done) => {
    keepAlive(node, ids, { client: new RequestClient({ user: "ann" }, "", unlimited) }, done);
  });
  return { parts, answer };
}

const { keepAlivePartMax: partMax, keepAliveLeasesMax: allMax } = operationBounds;

it("a keepalive of the maximum size is renewed in chunks, one per event-loop iteration", async () => {
  const ids = Array.from({ length: allMax }, (_, at) => 2 * at + 2);
  const { parts, answer } = await renewed(ids);
  expect(parts).toEqual(Array(allMax / partMax).fill(partMax));
  expect(answer).toMatchObject({ ttlsMs: ids.map((id) => id * 10) });
});

it("a keepalive reports other users' leases as gone, and is rejected if it names only those", async () => {
  const others = Array.from({ length: partMax }, (_, at) => 2 * at + 1);
  const { parts, answer } = await renewed([...others, 2, 3]);
  expect(parts).toEqual([1]);
  expect(answer).toMatchObject({ ttlsMs: [...others.map(() => 0), 20, 0] });
  expect(isProblem((await renewed([...others, 1])).answer)).toBe(true);
});
