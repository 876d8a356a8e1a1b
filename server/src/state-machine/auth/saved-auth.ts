import type { Entry } from "../keys/entry.ts";
import { type AuthKind, type AuthRecords, authRange, authRecord, unescapedName } from "./auth-records.ts";

// How a backup stores users and their rights: the records of the state, one line of JSON each. Secrets are
// stored only as hashes. The key that signs login tokens is left out, since anybody who had it could forge
// them. In key order, users come after their roles, some of which may deny something.

/** A saved record; `name` is as in {@link authKey}. */
export type SavedRecord = {
  [Kind in AuthKind]: { readonly kind: Kind; readonly name: string; readonly record: SavedRecords[Kind] };
}[AuthKind];

type SavedRecords = Omit<AuthRecords, "password"> & {
  readonly password: Omit<AuthRecords["password"], "tokenKey" | "endedLogins">;
};

const kinds = ["role", "user", "password", "token"] as const satisfies readonly AuthKind[];

/**
 * Serializes a user, role, password or token for a backup. Returns undefined for any other entry in {@link
 * authRange}.
 */
export function savedLine({ key, value }: Entry): string | undefined {
  const [found = "", escaped = ""] = key.slice(authRange.key.length).split("/");
  const name = unescapedName(escaped);
  const kind = kinds.find((each) => each === found);
  if (kind === undefined) return undefined;
  if (kind !== "password") return JSON.stringify({ auth: kind, name, record: authRecord(kind, value) });
  const { tokenKey: _, endedLogins: _ended, ...record } = authRecord(kind, value);
  return JSON.stringify({ auth: kind, name, record });
}
