import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Entry } from "../../kv/entry.ts";
import type { ListOptions } from "../../kv/options.ts";
import type { ListedNode, Listing } from "../../kv/outcome.ts";
import { readCandidates } from "./candidates.ts";

const key = "/l";

function named(revision: number): string {
  return `${key}/${String(revision).padStart(16, "0")}`;
}

/** A stub that lists the children of a key in name order and in pages, like a server. */
class Directory {
  readonly #nodes: readonly ListedNode[];
  reads = 0;
  nodesRead = 0;

  constructor(created: ReadonlyMap<string, number | undefined>) {
    const nodes = [...created].map(([path, revision]) => ({
      path,
      entry: revision === undefined ? undefined : entry(path, revision),
      childCount: 0,
    }));
    this.#nodes = nodes.sort((left, right) => (left.path < right.path ? -1 : 1));
  }

  async list(path: string, { after = "", limit = 1_000 }: ListOptions = {}): Promise<Listing> {
    expect(path).toBe(key);
    const later = this.#nodes.filter((node) => node.path > after);
    const nodes = later.slice(0, limit);
    this.reads += 1;
    this.nodesRead += nodes.length;
    return { revision: 2 ** 50, nodes, more: nodes.length < later.length };
  }
}

function entry(path: string, revision: number): Entry {
  const createRevision = BigInt(revision);
  return new Entry({
    $typeName: "quorate.v1.Entry",
    path,
    value: new Uint8Array(),
    createRevision,
    modRevision: createRevision,
    version: 1n,
    leaseId: 1n,
    valueOmitted: false,
    user: "",
  });
}

const revision = fc.oneof(fc.integer({ min: 1, max: 60 }), fc.integer({ min: 1, max: 10_000_000 }));
/** Unrelated keys below the lock: directories, arbitrary names, and names that resemble queue entries. */
const strays = fc.uniqueArray(fc.tuple(revision, fc.constantFrom("", "-x", "0")), { maxLength: 30 });

describe("the candidates of an election", () => {
  it("are read in order, ignoring unrelated keys", async () => {
    const queues = fc.uniqueArray(revision, { minLength: 1, maxLength: 60 });
    await fc.assert(
      fc.asyncProperty(queues, strays, async (queue, others) => {
        queue.sort((left, right) => left - right);
        const created = new Map<string, number | undefined>();
        for (const [at, suffix] of others)
          created.set(`${named(at)}${suffix}`, at % 2 === 0 ? undefined : at + 1);
        for (const at of queue) created.set(named(at), at);
        const tokens = async (leaderOnly: boolean) => {
          const { candidates } = await readCandidates(new Directory(created), key, {}, leaderOnly);
          return candidates.map(({ createRevision }) => createRevision);
        };
        expect(await tokens(false)).toEqual(queue);
        expect((await tokens(true))[0]).toBe(queue[0]);
      }),
      { numRuns: 300, seed: 1, endOnFailure: true },
    );
  });

  it("are not all read to find the leader, however many there are", async () => {
    const directory = new Directory(
      new Map(Array.from({ length: 2_500 }, (_, at) => [named(at + 1), at + 1])),
    );
    await readCandidates(directory, key, {}, true);
    expect([directory.reads, directory.nodesRead]).toEqual([2, 1]);
  });
});
