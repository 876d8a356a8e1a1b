import { lchownSync, statSync } from "node:fs";
import { isMemberName, MEMBER_NAME_FORM } from "#common/member-name";
import { newToken } from "../node/tokens/new-token.ts";
import { ConfigurationError } from "../options/configuration-error.ts";
import { requireDiskSupport } from "../storage/disk-support.ts";
import { UnusableDataDirectory } from "../storage/errors.ts";
import { ClaimFile } from "../storage/identity/claim-file.ts";
import { IdentityFile } from "../storage/identity/identity-file.ts";
import { lockForReading } from "./reading-lock.ts";
import type { Regained } from "./report.ts";

/**
 * Creates a token that makes `user` an administrator at the node's next start, for when all administrator
 * credentials are lost. This grants no new access: anyone who can write to the directory could already read
 * and forge everything.
 *
 * Invariant: the token itself is never written to disk or logged. The directory stores its hash, which is
 * used by one start only.
 * @throws UnusableDataDirectory if the directory is in use, or does not belong to an active cluster member.
 */
export function regain(directory: string, user: string): Regained {
  requireDiskSupport();
  // Restrict the user name to what members of every version accept.
  if (!isMemberName(user) || /^\.+$/.test(user)) {
    throw new ConfigurationError(`for this command, a user name must be ${MEMBER_NAME_FORM}; got "${user}"`);
  }
  using lock = lockForReading(directory);
  if (lock.inUse) throw new UnusableDataDirectory(`${directory} is in use by a node: stop it first`);
  const identity = new IdentityFile(directory);
  if (!identity.exists || identity.read().standing !== "formed") {
    throw new UnusableDataDirectory(
      `${directory} does not belong to a cluster member: pass the --data-dir of a member`,
    );
  }
  const { secret, hash, record } = newToken(user, "", "", 0);
  const file = new ClaimFile(directory);
  file.write({ user, id: record.id, hash, createdMs: record.createdMs });
  // Give the file to the directory's owner, since root often runs this for another user's node. If the file
  // was replaced by a symbolic link meanwhile, only the link's owner changes.
  const { uid, gid } = statSync(directory);
  if (process.getuid?.() === 0) lchownSync(file.path, uid, gid);
  return { user, token: secret, node: identity.read().name };
}
