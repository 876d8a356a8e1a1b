import { create } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import { DiscoverResponseSchema, EnrollRequestSchema } from "#proto";
import { memberIdOf } from "../members/first-members.ts";
import { EnrollmentGate } from "./enrollment-gate.ts";

const installation = { clusterIds: [9n], scope: "prod" };
/** Member 2 has data, 3 has just been added, and 7 was removed. */
const incarnations = new Map([
  [2, "aa"],
  [7, "77"],
]);

/** The leader's action when an empty node "n2" enrolls, and member `id`'s address responds with `found`. */
async function outcome({
  id = 2,
  autoReplace = true,
  restorable = [],
  request = {},
  found = {},
}): Promise<string> {
  let done = "";
  const caller = { name: "n2", incarnation: "bb" };
  const gate = new EnrollmentGate({
    clusterId: 9,
    installation,
    autoReplace,
    memberList: {
      applied: { index: 1, configuration: { members: [] } },
      peersOf: () => [{ id, name: "n2", address: "n2:1" }],
      incarnationOf: (member) => incarnations.get(member),
      isRemoved: (member) => member === 7,
    },
    discover: async () => {
      if (found instanceof Error) throw found;
      return create(DiscoverResponseSchema, { ...installation, ...caller, ...found });
    },
    restorable: restorable.map((name) => ({ name, address: `${name}:1` })),
    add: async ({ name }) => {
      done = `adds ${name}`;
    },
    replace: (member) => {
      done = `replaces ${member}`;
      return undefined;
    },
    claim: async () => id,
  });
  return await gate.admit(create(EnrollRequestSchema, { ...caller, ...request })).then(
    (member) => `admits as ${member}`,
    (error: Error) => done || error.message,
  );
}

it("enrollment replaces a member that may have voted, and reuses a member ID only if that member never had data", async () => {
  const founder = memberIdOf(9, "n2");
  expect(await outcome({})).toBe("replaces 2");
  expect(await outcome({ id: founder })).toBe(`replaces ${founder}`);
  expect(await outcome({ id: 3 })).toBe("admits as 3");
  expect(await outcome({ id: 3, request: { removedId: 7n, removedIncarnation: "77" } })).toBe("admits as 3");
});

it("replaces no member unless the leader runs with --auto-replace", async () => {
  expect(await outcome({ autoReplace: false })).toContain("quorate member replace n2");
});

it("a restored node replaces no member, because its restore would be lost unnoticed", async () => {
  const found = { restored: true };
  for (const id of [2, memberIdOf(9, "n2")])
    expect(await outcome({ id, found })).toContain("would discard this node's snapshot");
  expect(await outcome({ id: 3, found })).toBe("admits as 3");
});

it("adds a node only if it is listed, and says at its listed address that it was restored", async () => {
  const request = { name: "n3" };
  const found = { name: "n3", restored: true };
  const restorable = ["n3"];
  expect(await outcome({ restorable, request, found })).toBe("adds n3");
  expect(await outcome({ request, found })).toContain("is not a member");
  expect(await outcome({ restorable, request, found: { name: "n3" } })).toContain("is not a member");
  expect(await outcome({ restorable, request, found: { ...found, incarnation: "cc" } })).toContain(
    "another process",
  );
});

it.each([
  ["is not a member", { request: { name: "n9" } }],
  ["connection refused", { found: new Error("connection refused") }],
  ["another process", { found: { incarnation: "cc" } }],
  ["another process", { request: { incarnation: "" }, found: { incarnation: "", formed: true } }],
  ['is "n3"', { found: { name: "n3" } }],
  ["--cluster-scope", { found: { scope: "staging" } }],
  ["--cluster-token", { found: { clusterIds: [8n] } }],
  ["of another cluster", { request: { removedId: 7n, removedIncarnation: "78" } }],
  ["of another cluster", { request: { removedId: 2n, removedIncarnation: "aa" } }],
])("enrollment of an unverified node changes nothing: %s", async (reason, stranger) => {
  for (const id of [2, 3]) expect(await outcome({ ...stranger, id })).toContain(reason);
});
