import type { Quorate } from "@quorate/sdk";
import { expect, it } from "vitest";
import { requiredLevel, supportedRecords } from "./older-cluster.js";

const clusterAt = (format: number) => ({ members: async () => [{ format }] }) as unknown as Quorate;
const role = (name: string, place: object): string =>
  JSON.stringify({
    auth: "role",
    name,
    record: { administrator: false, rules: [{ deny: false, rights: ["read"], ...place }] },
  });
const prefix = role("app", { key: "/app/", recursive: false, end: "/app0" });
const subtree = role("app", { key: "/app", recursive: true });
const range = role("shard", { key: "a", recursive: false, end: "m" });

it("finds the feature level that roles require", () => {
  expect([[], [subtree], [prefix]].map(requiredLevel)).toEqual([1, 7, 13]);
});

it("names the roles that an older cluster does not support", async () => {
  await expect(supportedRecords(clusterAt(12), [prefix], false)).rejects.toThrow(
    /role "app".*--widen-prefixes/,
  );
  await expect(supportedRecords(clusterAt(12), [prefix, range], true)).rejects.toThrow(/for role "shard"\./);
});

it("a restore converts prefix rules to subtree rules only on request, and only at an older feature level", async () => {
  expect(await supportedRecords(clusterAt(12), [prefix], true)).toEqual([subtree]);
  expect(await supportedRecords(clusterAt(13), [prefix], true)).toEqual([prefix]);
});
