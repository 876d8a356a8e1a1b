import { expect, it } from "vitest";
import type { Quorate } from "#sdk";
import type { OpenBackup } from "./archive.ts";
import { beginUsers } from "./users.ts";

it("restores administrators and their credentials first, and other users after their roles", async () => {
  const steps: (readonly string[])[] = [];
  const restore: Quorate["auth"]["restore"] = async (records) => {
    steps.push(records.map((line) => JSON.parse(line)).map(({ auth, name }) => `${auth} ${name}`));
    return { id: "1", secret: "s" };
  };
  const client = { auth: { restore } } as unknown as Quorate;
  const line = (auth: string, name: string, record: object): string => JSON.stringify({ auth, name, record });
  const authRecords = [
    line("password", "zoe", {}),
    ...Array.from({ length: 300 }, (_, at) => line("role", `r${at}`, { administrator: false })),
    line("role", "all", { administrator: true }),
    line("token", "aa", { user: "bert" }),
    line("token", "bb", { user: "zoe" }),
    line("user", "bert", { roles: ["r1"] }),
    line("user", "zoe", { roles: ["r1", "all"] }),
  ];
  const head = { quorateBackup: 2, created: "", revision: 1, history: null, quotas: [] };
  const backup: OpenBackup = {
    head: { ...head, auth: { enabled: true, isSaved: true } },
    authRecords,
    keys: (async function* () {})(),
  };
  const { addAdministrators, addOthers } = await beginUsers(client, backup);
  await addAdministrators(client);
  expect(steps).toHaveLength(1);
  expect(steps[0]).toEqual(["role all", "user zoe", "password zoe", "token bb"]);
  await addOthers(client);
  expect(steps.map(({ length }) => length)).toEqual([4, 256, 46]);
  expect(steps[2]?.slice(-2)).toEqual(["token aa", "user bert"]);
});
