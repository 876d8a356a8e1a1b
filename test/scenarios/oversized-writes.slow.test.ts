import { expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.js";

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
