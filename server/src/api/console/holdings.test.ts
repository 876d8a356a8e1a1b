import type { JsonObject } from "@bufbuild/protobuf";
import { LeaseService } from "@quorate/proto";
import { expect, it } from "vitest";
import { directoryOf } from "./directories.js";
import { type Clients, holdings } from "./holdings.js";
import { entryAt, fakeReader } from "./reader.test-support.js";

const LOCK = "/locks/report";

/** The path of the lock queue entry created at `revision`. */
const place = (queue: string, revision: number): string => `${queue}/${String(revision).padStart(16, "0")}`;

/** A fake node with these keys, each on its own lease. It counts its requests. */
function nodeWith(paths: readonly string[]) {
  const asked: string[] = [];
  const entries = paths.map((path, at) => {
    const [, revision = "1"] = /\/0*(\d+)$/.exec(path) ?? [];
    return entryAt(path, { createRevision: Number(revision), lease: at + 1 });
  });
  const find = (path: string) => entries.find(({ key }) => key === path);
  const reader = fakeReader({
    call: (desc, { leaseId, after, limit }) => {
      asked.push(`Lease/${desc.localName}`);
      if (desc !== LeaseService.method.leases) {
        return { remainingMs: 9n, keyCount: 1n, paths: [entries[Number(leaseId) - 1]?.key ?? ""] };
      }
      const rest = entries.slice(Number(after));
      const leases = rest
        .slice(0, Number(limit))
        .map(({ lease }) => ({ leaseId: BigInt(lease), user: "ann" }));
      return { leases, more: rest.length > Number(limit) };
    },
    get: (path) => {
      asked.push("KV/get");
      return find(path);
    },
    list: (path, { uncounted }) => {
      asked.push("KV/list");
      if (!uncounted) {
        const below = [entryAt(`${path}/note`), ...entries.filter(({ key }) => directoryOf(key) === path)];
        return { nodes: below.map((entry) => ({ path: entry.key, entry })) };
      }
      const start = path === "/" ? path : `${path}/`;
      const below = paths.filter((each) => each.startsWith(start));
      const children = new Set(below.map((each) => start + each.slice(start.length).split("/")[0]));
      const countOf = (child: string): number => paths.filter((each) => each.startsWith(`${child}/`)).length;
      return {
        nodes: [...children].map((child) => ({
          path: child,
          entry: find(child),
          childCount: countOf(child),
        })),
      };
    },
  });
  return { reader, asked };
}

const nobody: Clients = async () => new Map();
const pathsOf = ({ entries }: JsonObject): unknown[] => (entries as JsonObject[]).map(({ path }) => path);

it("includes a lock's holder in every page that lists one of its waiters", async () => {
  const queue = Array.from({ length: 150 }, (_, at) => place(LOCK, at + 1));
  const { reader } = nodeWith(queue);
  const first = await holdings({ of: "locks" }, reader, nobody);
  expect(first).toMatchObject({ after: "100" });
  const second = await holdings({ of: "locks", after: "100" }, reader, nobody);
  expect(second.leases).toHaveLength(50);
  for (const answer of [first, second]) expect(pathsOf(answer)).toEqual(queue);
});

it("reads both queues of a read-write lock, and does not report messages or partitions as locks", async () => {
  const read = place("/rw/read", 1);
  const [message, worker] = [place("/q/messages/ready-9/0000000000000004/claim", 6), "/work/workers/a"];
  const { reader, asked } = nodeWith([read, message, worker, place("/work/partitions/3", 9)]);
  expect(pathsOf(await holdings({ of: "locks" }, reader, nobody))).toEqual([read]);
  expect(asked.filter((call) => call === "KV/list")).toHaveLength(3);
});

it("lists sessions with their owners and addresses, without reading keys", async () => {
  const { reader, asked } = nodeWith(["/a", "/b"]);
  const answer = await holdings({}, reader, async () => new Map([[2n, "10.0.0.7:1"]]));
  expect(answer).toMatchObject({
    leases: [
      { user: "ann", address: null, paths: ["/a"] },
      { user: "ann", address: "10.0.0.7:1", paths: ["/b"] },
    ],
    entries: [],
  });
  expect(asked.some((call) => call.startsWith("KV/"))).toBe(false);
});

it("finds other users' locks below a path without permission to see their leases", async () => {
  const { reader, asked } = nodeWith([place("/shop/lock", 4), "/shop/web/a", "/bank/web/b"]);
  expect(await holdings({ of: "locks", path: "/shop" }, reader, nobody)).toMatchObject({
    leases: [],
    entries: [{ path: place("/shop/lock", 4) }],
  });
  expect(asked.some((call) => call.startsWith("Lease/"))).toBe(false);
});

it("finds the entries of etcd clients, and the readers that they wait for", async () => {
  const contenders = ["/l/1", place("/l/read", 7)];
  const { reader } = nodeWith([...contenders, "/l/abc"]);
  expect(pathsOf(await holdings({ of: "locks" }, reader, nobody))).toEqual(contenders);
});
