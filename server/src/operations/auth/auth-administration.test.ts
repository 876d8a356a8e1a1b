import { expect, it } from "vitest";
import type { Done } from "../../node/requests/proposals.ts";
import type { Command } from "../../state-machine/index.ts";
import { TestMachine } from "../../state-machine/machine.test-support.ts";
import { AuthAdministration } from "./auth-administration.ts";
import { type AuthNode, AuthStore } from "./auth-store.ts";

function administered() {
  const state = new TestMachine();
  const store = new AuthStore({
    machine: state.machine,
    read: (fresh: () => void) => fresh(),
    entryApplied: () => Promise.resolve(),
    submit: (command: Command, done: Done) => done(state.command(command)),
  } as unknown as AuthNode);
  return { store, administration: new AuthAdministration(store) };
}

const root = { user: "root", tokenHash: undefined };

it("the first administrator gets a differently named role if a non-administrator role has the default name", async () => {
  const { store, administration } = administered();
  await administration.setRole(root, "administrator", { administrator: false, rules: [] });
  await administration.setUser(root, "ann", ["administrator"]);
  await administration.enable("root", "");
  expect(store.find("user", "root")?.record.roles).toEqual(["administrator-2"]);
  expect([store.isAdministrator("root"), store.isAdministrator("ann")]).toEqual([true, false]);
});

it("deleting a role removes it from all users, even if it is the caller's administrator role", async () => {
  const { store, administration } = administered();
  await administration.enable("root", "");
  await administration.setRole(root, "staff", { administrator: true, rules: [] });
  await administration.setRole(root, "other", { administrator: false, rules: [] });
  for (let at = 0; at < 250; at += 1) await administration.setUser(root, `u${at}`, ["staff", "other"], 7);

  await administration.deleteRole({ user: "u0", tokenHash: undefined }, "staff");

  expect(store.find("role", "staff")).toBeUndefined();
  const users = (await store.all("user")).filter(({ name }) => name !== "root");
  expect(users.map(({ record }) => record)).toEqual(
    Array.from({ length: 250 }, () => ({
      id: expect.any(String),
      roles: ["other"],
      requestsPerSecondMax: 7,
    })),
  );
});

it("only the first of two role updates that expect the same revision succeeds", async () => {
  const { store, administration } = administered();
  await administration.setRole(root, "staff", { administrator: false, rules: [] });
  const seen = store.find("role", "staff")?.modRevision;
  const rule = { deny: false, rights: ["read"], recursive: true } as const;
  const changes = ["/a", "/b"].map((key) =>
    administration.setRole(root, "staff", { administrator: false, rules: [{ ...rule, key }] }, seen),
  );
  expect(await Promise.all(changes)).toEqual([true, false]);
  expect(store.find("role", "staff")?.record.rules).toEqual([{ ...rule, key: "/a" }]);
});

it("only the first of two concurrent requests to add the same user succeeds", async () => {
  const { store, administration } = administered();
  const added = [1, 2].map((rate) => administration.setUser(root, "ann", [], rate, 0));
  expect(await Promise.all(added)).toEqual([true, false]);
  expect(store.find("user", "ann")?.record.requestsPerSecondMax).toBe(1);
});
