import { lchownSync, statSync } from "node:fs";
import { freshToken } from "../node/tokens/fresh-token.js";
import { isMemberName } from "../options/addresses.js";
import { ConfigurationError } from "../options/configuration-error.js";
import { UnusableDataDirectory } from "../storage/errors.js";
import { ClaimFile } from "../storage/identity/claim-file.js";
import { IdentityFile } from "../storage/identity/identity-file.js";
import { lockForReading } from "./reading-lock.js";
import type { Regained } from "./report.js";

/**
 * Makes a token with which `user` is an administrator once the directory's node has been started, for when no
 * administrator has one any more. Whoever can write to the directory could read and forge everything anyway.
 *
 * Invariant: the token itself is never on disk or in a log. The directory gets its hash, which is good for
 * one start.
 * @throws UnusableDataDirectory while a node uses the directory, or when no node takes part in a cluster with
 * it.
 */
export function regain(directory: string, user: string): Regained {
  // A name that members of every version accept.
  if (!isMemberName(user) || /^\.+$/.test(user)) {
    throw new ConfigurationError(
      `for this command, a user name must be 1 to 64 letters, digits, "_", "." or "-"; got "${user}"`,
    );
  }
  using lock = lockForReading(directory);
  if (lock.inUse) throw new UnusableDataDirectory(`${directory} is in use by a node: stop it first`);
  const identity = new IdentityFile(directory);
  if (!identity.exists || identity.read().standing !== "formed") {
    throw new UnusableDataDirectory(
      `${directory} does not belong to a cluster member: pass the --data-dir of a member`,
    );
  }
  const { secret, hash, record } = freshToken(user, "", "", 0);
  const file = new ClaimFile(directory);
  file.write({ user, id: record.id, hash, createdMs: record.createdMs });
  // Root often runs this for a node that another user runs. If somebody has put a link there meanwhile, only
  // the link changes its owner.
  const { uid, gid } = statSync(directory);
  if (process.getuid?.() === 0) lchownSync(file.path, uid, gid);
  return { user, token: secret, node: identity.read().name };
}
