import { administratorsIn, type SavedAuthRecord, savedAuthRecord } from "#common/backup/auth-records";
import { bounds } from "../../bounds.ts";
import { newToken } from "../../node/tokens/new-token.ts";
import {
  authKey,
  authOnKey,
  authRange,
  authValue,
  type DeleteRange,
  type Key,
  type KeyRange,
  type Put,
  type RangeResult,
  type SavedRecord,
  savedLine,
} from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { RequestError } from "../errors.ts";
import { type AuthNode, type AuthStore, authSwitch, deleteOf, putOf } from "./auth-store.ts";
import type { Caller } from "./callers.ts";
import { newTokenKey } from "./login-tokens.ts";

// Compilation fails unless the validation of a backup knows exactly the fields of the state's records.
type Fields<Saved> = Saved extends { kind: infer Kind; record: infer Record } ? [Kind, keyof Record] : never;
type Extends<A, B> = [A] extends [B] ? true : false;
true satisfies Extends<[SavedRecord, Fields<SavedRecord>], [SavedAuthRecord, Fields<SavedAuthRecord>]>;
true satisfies Extends<Fields<SavedAuthRecord>, Fields<SavedRecord>>;

/** One page of saved auth records. */
export interface SavedPage {
  /** Whether authentication was on. */
  readonly enabled: boolean;
  readonly records: readonly string[];
  /** Where the next page begins; "" after the last. */
  readonly next: string;
}

/** What to restore. */
export interface Restoration {
  readonly records: readonly string[];
  /** Whether authentication was enabled in the cluster that the records were saved from. */
  readonly enabled: boolean;
  /** Whether to add these records to those already restored instead of replacing them. */
  readonly add: boolean;
}

/** Saves users, roles, passwords and tokens for a backup, and restores them in another cluster. */
export class AuthTransfer {
  readonly #node: AuthNode;
  readonly #store: AuthStore;

  constructor(node: AuthNode, store: AuthStore) {
    this.#node = node;
    this.#store = store;
  }

  /**
   * Returns the records from `next` on, as of a revision (0 for the current one): as many as fit in one
   * response.
   */
  async save({ user }: Caller, asOf: number, next: string): Promise<SavedPage> {
    await this.#store.catchUp();
    const first = authRange.key + next;
    const { entries, more } = this.#read({ key: first, end: authRange.end }, asOf);
    if (entries.length > 0 && !this.#node.machine.auth.mayBackUp(user)) {
      throw new RequestError("PERMISSION_DENIED", "only an authenticated administrator can back up users");
    }
    const enabled = this.#read({ key: authOnKey, end: undefined }, asOf).entries.length > 0;
    const records: string[] = [];
    let bytes = 0;
    for (const { key, entry } of entries) {
      if (bytes >= bounds.responseBytesMax) return { enabled, records, next: placeOf(key) };
      const line = entry === undefined ? undefined : savedLine(entry);
      if (line !== undefined) records.push(line);
      bytes += line?.length ?? 0;
    }
    return { enabled, records, next: more ? `${placeOf(entries.at(-1)?.key ?? "")}\0` : "" };
  }

  #read(range: KeyRange, asOf: number): RangeResult {
    const plain = { keysOnly: false, countOnly: false, uncounted: true, childrenOf: undefined } as const;
    const limit = operationBounds.authSavedMax;
    const found = this.#node.machine.read({ kind: "range", ...range, ...plain, limit, revision: asOf });
    if (found.kind === "error") throw new RequestError(found.code, found.message);
    return found;
  }

  /**
   * Restores records from a backup. Returns a token for the remaining requests, if the caller needs one.
   * `certified` is the name in the caller's certificate, which may match a restored user.
   *
   * Invariant: nobody ever has a permission that they lacked in the backup. The first batch therefore
   * replaces all existing records atomically with enabling authentication, and users are restored after their
   * roles.
   */
  async restore(
    caller: Caller,
    certified: string | undefined,
    { records, enabled, add }: Restoration,
  ): Promise<{ readonly token?: string; readonly tokenId?: string }> {
    if (records.length > operationBounds.authRestoredMax) {
      throw new RequestError(
        "TOO_LARGE",
        `at most ${operationBounds.authRestoredMax} records can be restored in one request`,
      );
    }
    const saved = records.map((line) => {
      const record = savedAuthRecord(line);
      if (record !== undefined) return record;
      throw new RequestError(
        "INVALID_ARGUMENT",
        "the saved users are corrupt, or were written by a newer version",
      );
    });
    const puts = saved.map(restored);
    if (add) {
      await this.#store.write(caller, [], puts);
      return {};
    }
    if (!enabled) {
      if (await this.#store.write(caller, [authSwitch.compare], replacementWrites(puts))) return {};
      throw new RequestError(
        "INVALID_ARGUMENT",
        "authentication is enabled here, but was disabled in the cluster that was backed up: restore without users (--without-users)",
      );
    }
    const { user, id } = administratorFor([certified, caller.user], saved);
    const { secret, hash, record } = newToken(
      user,
      id,
      "created to restore a backup",
      operationBounds.restoringTokenTtlMs,
    );
    const token = putOf(authKey("token", hash), authValue<"token">(record));
    await this.#store.write(caller, [], replacementWrites([...puts, token, authSwitch.put]));
    return { token: secret, tokenId: record.id };
  }
}

/** Strips the common prefix from a record's key. */
function placeOf(key: Key): string {
  return key.slice(authRange.key.length);
}

/**
 * Chooses the user that continues the restore: the caller if it is an administrator in the backup, otherwise
 * another administrator.
 */
function administratorFor(
  [certified, caller]: readonly [string | undefined, string],
  saved: readonly SavedRecord[],
): { readonly user: string; readonly id: string } {
  const administrators = administratorsIn(saved);
  const users = saved.flatMap((each) => (each.kind === "user" ? [each] : []));
  if (users.some(({ name }) => name === certified) && !administrators.has(certified ?? "")) {
    // Later calls would be rejected, because their token and certificate would identify different users.
    throw new RequestError(
      "PERMISSION_DENIED",
      `your certificate identifies ${certified}, who is not an administrator in the backup: use another certificate`,
    );
  }
  const administratorUsers = users.filter(({ name }) => administrators.has(name));
  const found =
    administratorUsers.find(({ name }) => name === certified) ??
    administratorUsers.find(({ name }) => name === caller) ??
    administratorUsers[0];
  if (found !== undefined) return { user: found.name, id: found.record.id };
  throw new RequestError(
    "INVALID_ARGUMENT",
    "the first batch of restored users must include an administrator",
  );
}

function restored(saved: SavedRecord): Put {
  const key = authKey(saved.kind, saved.name);
  if (saved.kind !== "password") return putOf(key, authValue(saved.record));
  // Login tokens of the old cluster become invalid.
  const tokenKey = newTokenKey();
  return putOf(key, authValue<"password">({ ...saved.record, tokenKey }));
}

/** Returns writes that store these records and delete all others. */
function replacementWrites(puts: readonly Put[]): (Put | DeleteRange)[] {
  const keys = puts.map(({ key }) => key).sort();
  const gapStarts = [authRange.key, ...keys.map((key) => `${key}\0`)];
  const gaps = gapStarts.map((key, at) => ({ ...deleteOf(key), end: keys[at] ?? authRange.end }));
  return [...gaps, ...puts];
}
