import { describe, expect, it, vi } from "vitest";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { Compacted } from "../errors/quorate-error.ts";
import { op } from "./op.ts";
import { wholeList } from "./whole-list.ts";

const { startNode, open } = scriptedCluster();

/** Returns a client whose directory `/d` has twelve keys, which fill more than one response. */
async function withLargeDirectory() {
  const client = await open(await startNode());
  for (let key = 10; key < 22; key += 1) await client.put(`/d/${key}`, "x".repeat(500_000));
  return client;
}

describe("a list without a limit", () => {
  it("returns every page, whereas one with a limit returns one", async () => {
    const client = await withLargeDirectory();
    for (const options of [{}, { limit: 0 }, { recursive: true, consistency: "serializable" }]) {
      const { nodes, more } = await client.list("/d", options);
      expect([nodes.length, more]).toEqual([12, false]);
    }
    expect((await client.list("/d", { after: "/d/10" })).nodes).toHaveLength(11);
    expect((await client.list("/d", { limit: 12 })).more).toBe(true);
  });

  it("does not see the changes that are made between its pages", async () => {
    const client = await withLargeDirectory();
    const list = async (path, options) => {
      const page = await client.list(path, { ...options, limit: 5 });
      await client.txn({ then: [op.delete("/d/21"), op.put("/d/99", "")] });
      return page;
    };
    const { nodes } = await wholeList({ list }, "/d", { keysOnly: true });
    expect([nodes.length, nodes.at(-1).path]).toEqual([12, "/d/21"]);
  });

  it("fails if its revision is compacted between two pages", async () => {
    const list = vi.fn().mockRejectedValue(new Compacted("compacted", 9));
    list.mockResolvedValueOnce({ revision: 7, nodes: [{ path: "/d/1" }], more: true });
    await expect(wholeList({ list }, "/d", {})).rejects.toThrow(/revision 7 was compacted while/);
    expect(list).toHaveBeenCalledTimes(2);
  });

  it.each([
    ["nodes", Array(10_000).fill({ path: "/d/1" }), 11],
    ["bytes", [{ path: "/d/1", entry: { value: new Uint8Array(4 * 1024 * 1024) } }], 16],
  ])("stops reading and fails at too many %s", async (unit, nodes, pages) => {
    const list = vi.fn(async () => ({ revision: 7, nodes, more: true }));
    await expect(wholeList({ list }, "/d", {})).rejects.toThrow(`${unit}: use \`walk\``);
    expect(list).toHaveBeenCalledTimes(pages);
  });
});

describe("entries that do not fit in the response of a write", () => {
  it("cannot be mistaken for a whole list", async () => {
    const client = await withLargeDirectory();
    const run = async (operation) =>
      (await client.txn({ then: [op.txn({ then: [operation] })] })).results[0].results[0];
    const partial = await run(op.list("/d"));
    expect(() => partial.nodes).toThrow("txn was applied, but the list of /d does not fit");
    expect((await run(op.list("/d", { limit: 2 }))).nodes).toHaveLength(2);
    expect((await run(op.list("/d", { keysOnly: true }))).nodes).toHaveLength(12);
  });

  it("cannot be mistaken for empty values", async () => {
    const client = await withLargeDirectory();
    const { nodes } = await client.list("/d", { keysOnly: true });
    const { results } = await client.txn({ then: nodes.map(({ path }) => op.get(path)) });
    expect(results[0].entry.value).toHaveLength(500_000);
    expect(() => results[11].entry.value).toThrow("the value of /d/21 was omitted");
  });

  it("cannot be mistaken for all that a delete removed", async () => {
    const client = await withLargeDirectory();
    const outcome = await client.delete("/d", { recursive: true, returnPrevious: true });
    expect(outcome.deleted).toBe(12);
    expect(() => outcome.previous).toThrow(`\`walk\` at revision ${outcome.revision - 1}`);
  });
});
