import { expect, it } from "vitest";
import type { ListOptions, Quorate } from "#sdk";
import { listAll } from "./listing.ts";

/** Lists a constantly changing store in two pages, and returns the options of each request. */
async function requestsOf(options: ListOptions): Promise<ListOptions[]> {
  const asked: ListOptions[] = [];
  const list = async (_: string, given: ListOptions) => {
    const page = asked.push(given);
    return { revision: 10 + page, nodes: [{ path: `/${page}` }], more: page === 1 };
  };
  await listAll({ list } as unknown as Quorate, "/", options);
  return asked;
}

it("a listing reads later pages at the revision of the first page", async () =>
  expect(await requestsOf({})).toEqual([{ limit: 1_000 }, { limit: 1_000, revision: 11, after: "/1" }]));

it("makes a lagging node wait for the first page's revision in a serializable listing", async () => {
  const [, second] = await requestsOf({ consistency: "serializable" });
  expect(second).toMatchObject({ revision: 11, minRevision: 11 });
});
