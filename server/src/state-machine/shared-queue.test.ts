import { describe, expect, it } from "vitest";
import { del, put, TestMachine, txn } from "./machine.test-support.js";

function queue() {
  const t = new TestMachine();
  const entered = (command: ReturnType<typeof put>): number => {
    const result = t.run(command);
    if (result.kind !== "put") throw new Error(JSON.stringify(result));
    return result.revision;
  };
  const lease = (id: number): number => {
    t.run({ kind: "grant", ttlMs: 1_000, lease: id, session: false });
    return id;
  };
  return {
    t,
    native: (key: string) => entered(put(key, "", { sequential: true, lease: t.session() })),
    etcd: (key: string, id: number) => entered(put(`${key}/${id.toString(16)}`, "", { lease: lease(id) })),
    /** The tokens that a fence accepts. */
    owners: (key: string) =>
      Array.from({ length: t.machine.revision }, (_, at) => at + 1).filter(
        (token) => t.run(del("/nothing"), { key, token, owner: "firstContender" }).kind !== "error",
      ),
    /** What happens to a client that would not wait for etcd clients. */
    unaware: (key: string) =>
      t.run(txn([], [put(key, "", { sequential: true, lease: t.session(), unlessEtcdQueued: true })])),
  };
}

describe("the queue that both APIs share", () => {
  it("is owned in the order of arrival, whatever the entries are named", () => {
    const { t, native, etcd, owners } = queue();
    const tokens = [etcd("/l", 0xff00), native("/l"), etcd("/l", 0xa00), etcd("/l", 0x900)];
    const keys = ["/l/ff00", `/l/${String(tokens[1]).padStart(16, "0")}`, "/l/a00", "/l/900"];
    for (const [at, key] of keys.entries()) {
      expect(owners("/l")).toEqual([tokens[at]]);
      t.flush();
      t.restart();
      expect(owners("/l")).toEqual([tokens[at]]);
      t.run(del(key));
    }
    expect(owners("/l")).toEqual([]);
  });

  it("does not include data, locks below it, or entries that left their lease", () => {
    const { t, native, etcd, owners } = queue();
    t.run(put("/l/abc"));
    const inner = etcd("/l/inner", 0xb00);
    etcd("/l", 0xc00);
    t.run(put("/l/d00", "", { lease: 0xc00 }));
    t.run(put("/l/c00", "detached"));
    const token = native("/l");
    expect([owners("/l"), owners("/l/inner")]).toEqual([[token], [inner]]);
  });

  it("rejects a client that would overtake an etcd client, until that has left", () => {
    const { t, etcd, unaware } = queue();
    etcd("/l", 0xa00);
    for (const key of ["/l", "/l/read", "/l/write"]) {
      expect(unaware(key)).toMatchObject({
        code: "INVALID_ARGUMENT",
        message: expect.stringContaining("upgrade the client"),
      });
    }
    expect([unaware("/l/other").kind, unaware("/m").kind]).toEqual(["txn", "txn"]);
    t.run({ kind: "revoke", lease: 0xa00 });
    expect(unaware("/l").kind).toBe("txn");
  });
});
