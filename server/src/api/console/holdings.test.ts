import type { JsonObject } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import { type Ask, directoryOf } from "./ask.js";
import { type Clients, holdings } from "./holdings.js";

const LOCK = "/locks/report";

/** The place in the queue of a lock that was made at a revision. */
const place = (queue: string, revision: number): string => `${queue}/${String(revision).padStart(16, "0")}`;

/** Answers as a node with these keys, each on a lease of its own, and counts what it was asked for. */
function nodeWith(paths: readonly string[]) {
  const asked: string[] = [];
  const entries = paths.map((path, at): JsonObject => {
    const [, revision = "1"] = /\/0*(\d+)$/.exec(path) ?? [];
    return { path, createRevision: revision, leaseId: String(at + 1) };
  });
  const ask: Ask = async (call, { path, leaseId, after, limit }) => {
    asked.push(call);
    switch (call) {
      case "Lease/leases": {
        const rest = entries.slice(Number(after));
        const leases = rest
          .slice(0, Number(limit))
          .map((entry) => ({ leaseId: entry.leaseId ?? "", user: "ann" }));
        return { leases, more: rest.length > Number(limit) };
      }
      case "Lease/timeToLive":
        return { remainingMs: "9", keyCount: "1", paths: [entries[Number(leaseId) - 1]?.path ?? ""] };
      case "KV/get":
        return { entry: entries.find((entry) => entry.path === path) ?? {} };
      case "KV/children": {
        const below = paths.filter((each) => each.startsWith(path === "/" ? "/" : `${path}/`));
        const names = new Set(
          below.map((each) =>
            each
              .slice(String(path).length)
              .split("/")
              .at(path === "/" ? 0 : 1),
          ),
        );
        const nodes = [...names].map((name) => `${path === "/" ? "" : path}/${name}`);
        return {
          nodes: nodes.map((node) => ({
            path: node,
            isLeased: paths.includes(node),
            isDirectory: paths.some((each) => each.startsWith(`${node}/`)),
          })),
        };
      }
      default: {
        const note = { path: `${path}/note`, entry: { path: `${path}/note` } };
        const below = entries.filter((entry) => directoryOf(String(entry.path)) === path);
        return { nodes: [note, ...below.map((entry) => ({ entry }))] };
      }
    }
  };
  return { ask, asked };
}

const nobody: Clients = async () => new Map();
const pathsOf = ({ entries }: JsonObject): unknown[] => (entries as JsonObject[]).map(({ path }) => path);

it("names the holder of a lock in each answer that has somebody who waits for it", async () => {
  const queue = Array.from({ length: 150 }, (_, at) => place(LOCK, at + 1));
  const { ask } = nodeWith(queue);
  const first = await holdings({ of: "locks" }, ask, nobody);
  expect(first).toMatchObject({ after: "100" });
  const second = await holdings({ of: "locks", after: "100" }, ask, nobody);
  expect(second.leases).toHaveLength(50);
  for (const answer of [first, second]) expect(pathsOf(answer)).toEqual(queue);
});

it("reads both queues of a read-write lock, and takes neither messages nor partitions for locks", async () => {
  const read = place("/rw/read", 1);
  const [message, worker] = [place("/q/messages/ready-9/0000000000000004/claim", 6), "/work/workers/a"];
  const { ask, asked } = nodeWith([read, message, worker, place("/work/partitions/3", 9)]);
  expect(pathsOf(await holdings({ of: "locks" }, ask, nobody))).toEqual([read]);
  expect(asked.filter((call) => call === "KV/list")).toHaveLength(3);
});

it("reads instances of a service together, however many there are", async () => {
  const instances = Array.from({ length: 90 }, (_, at) => `/services/web/i${at}`);
  const { ask, asked } = nodeWith([...instances, "/alone", place(LOCK, 99)]);
  expect(pathsOf(await holdings({ of: "services" }, ask, nobody))).toEqual([...instances, "/alone"]);
  expect(asked.filter((call) => call.startsWith("KV/"))).toEqual(["KV/list", "KV/get"]);
});

it("reads no keys for a list of sessions, but says whose and where they are", async () => {
  const { ask, asked } = nodeWith(["/a", "/b"]);
  const answer = await holdings({}, ask, async () => new Map([["2", "10.0.0.7:1"]]));
  expect(answer).toMatchObject({
    leases: [
      { user: "ann", address: "", paths: ["/a"] },
      { user: "ann", address: "10.0.0.7:1", paths: ["/b"] },
    ],
    entries: [],
  });
  expect(asked.some((call) => call.startsWith("KV/"))).toBe(false);
});

it("finds what others hold below a path, for those who may not see their leases", async () => {
  const { ask, asked } = nodeWith([place("/shop/lock", 4), "/shop/web/a", "/bank/web/b"]);
  expect(await holdings({ of: "locks", path: "/shop" }, ask, nobody)).toMatchObject({
    leases: [],
    entries: [{ path: place("/shop/lock", 4) }],
  });
  expect(pathsOf(await holdings({ of: "services", path: "/" }, ask, nobody))).toEqual([
    "/shop/web/a",
    "/bank/web/b",
  ]);
  expect(asked.some((call) => call.startsWith("Lease/"))).toBe(false);
});

it("finds the entries of etcd clients, and the readers that they wait for", async () => {
  const contenders = ["/l/1", place("/l/read", 7)];
  const { ask } = nodeWith([...contenders, "/l/abc"]);
  expect(pathsOf(await holdings({ of: "locks" }, ask, nobody))).toEqual(contenders);
});
