import { expect, it } from "vitest";
import { keepToken } from "./own-token.ts";

const [OWN, OTHER] = ["aa".repeat(32), "bb".repeat(32)];
const line = (auth, name, record) => JSON.stringify({ auth, name, record });
const role = line("role", "all", { administrator: true, rules: [] });
const user = (name, id, roles = ["all"]) => line("user", name, { id, roles });
const token = (hash, userId) =>
  line("token", hash, { id: "0c", user: "root", userId, note: "", createdMs: 1, expiresMs: 9 });
const current = [role, user("root", "01"), token(OWN, "01")];

it("gives the token, with its ID and expiry, to the backup's administrator of the same name", () => {
  expect(keepToken(OWN, current, [role, user("root", "02")])).toEqual({
    records: [token(OWN, "02")],
    isOnlyCredential: true,
  });
});

it("adds nothing to a backup that has the token", () => {
  expect(keepToken(OWN, current, current)?.records).toEqual([]);
});

it.each([
  ["user", user("ann", "03")],
  ["token", token(OTHER, "01")],
])("notices another %s that the restore would replace", (_, other) => {
  expect(keepToken(OWN, [...current, other], current)?.isOnlyCredential).toBe(false);
});

it.each([
  ["the backup lacks its user", OWN, [role, user("ann", "02")]],
  ["its user is no administrator in the backup", OWN, [role, user("ann", "02"), user("root", "03", [])]],
  ["the cluster does not store it", OTHER, current],
])("keeps no token if %s", (_, hash, backedUp) => {
  expect(keepToken(hash, current, backedUp)).toBeUndefined();
});
