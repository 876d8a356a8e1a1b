import type { Command } from "../../../server/src/state-machine/index.ts";
import type { CommandEffect } from "../invariants/command-effect.ts";
import { userOf } from "../invariants/same.ts";
import { violated } from "../invariants/violation.ts";
import type { PermissionHistory } from "./permission-history.ts";

/**
 * The AUTH invariant, checked on the log: only its owner can use a session. Each change records its user if
 * authentication is on and all members support recording users.
 */
export class SessionRights {
  readonly #book: PermissionHistory;
  readonly #owners = new Map<number, string>();

  constructor(book: PermissionHistory) {
    this.#book = book;
  }

  /** Whether the session of a command about to be applied belongs to another user. */
  belongsToOtherUser({ sessionId, user = "" }: Command): boolean {
    const { on, users, roles } = this.#book.latest;
    const owner = this.#owners.get(sessionId) ?? "";
    if (!on || owner === "" || owner === user) return false;
    return users.get(user)?.roles.some((role) => roles.get(role)?.administrator === true) !== true;
  }

  /** Checks a command when it is first applied on any node. */
  applied({ command, result, changes }: CommandEffect): void {
    const { user = "", attributed } = command;
    if (result.kind === "grant") this.#owners.set(Number(result.lease), user);
    const expected = this.#book.latest.on && attributed === true ? user : "";
    const wrong = changes.find((change) => userOf(change) !== expected);
    if (wrong === undefined) return;
    const { key, revision } = wrong;
    const message = `the change of ${key} at revision ${revision} is said to be ${userOf(wrong) || "nobody"}'s`;
    violated("AUTH", message, { key, revision, expected });
  }
}
