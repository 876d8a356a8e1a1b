import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

const MIB = 1024 * 1024;
const value = (mebibytes) => new Uint8Array(mebibytes * MIB);

it("a session refuses an oversized put or transaction without sending it", () =>
  scenario(async ({ connect, countTraffic }) => {
    const client = await connect();
    const traffic = countTraffic();
    await expect(client.put("/a", value(11))).rejects.toThrow(
      "put: the value is too large: 11534336 bytes (limit 1572864 bytes)",
    );
    const puts = ["/a", "/b", "/c"].map((path) => ({ kind: "put", path, value: value(1) }));
    await expect(client.txn({ then: puts })).rejects.toMatchObject({ code: "TOO_LARGE" });
    expect(traffic().requests).toBe(0);
    await client.put("/a", value(1.5));
  }));

it("a session follows a raised limit", () =>
  scenario(
    async ({ connect, advance }) => {
      const client = await connect();
      await advance(2_000);
      await client.put("/a", value(3));
    },
    { flags: { "value-bytes-max": String(3 * MIB) } },
  ));

it("after a change of leader, a session leaves the decision to its node until it has the limits again", () =>
  scenario(async ({ cluster, connect, advance, until, countTraffic }) => {
    const { leader, followers } = cluster;
    const client = await connect({ at: followers[0], sessionTtlMs: 600_000 });
    cluster.kill(leader);
    await until(() => cluster.leader !== undefined && cluster.leader !== leader);
    await advance(1_000);
    const requestsOfPut = async () => {
      const traffic = countTraffic();
      await expect(client.put("/a", value(3))).rejects.toMatchObject({ code: "TOO_LARGE" });
      await advance(100);
      return traffic().requests;
    };
    expect([await requestsOfPut(), await requestsOfPut()]).toEqual([1, 0]);
  }));
