import { idText } from "../../raft/index.ts";
import { UnusableDataDirectory } from "../errors.ts";

/** Formats a member as `quorate member list` does. */
export function memberLabel({
  name,
  memberId,
}: {
  readonly name: string;
  readonly memberId: number;
}): string {
  return `member "${name}" (${idText(memberId)})`;
}

/** Names the check that must pass before a member's data is deleted. */
function deletionCheck(name: string): string {
  return `\`quorate member check ${name} --for delete\``;
}

/** Returns step-by-step instructions for replacing a member that has lost its data. */
export function replaceAdvice(name = "NAME"): string {
  return `check that the other members have the data (${deletionCheck(name)}), replace the member (\`quorate member replace ${name}\`), and start it with --join and an empty --data-dir. With --auto-replace, only check, and empty the directory`;
}

/** Returns instructions for re-adding a node that was removed. */
export function addAdvice(name: string): string {
  return `add it again (\`quorate member add ${name} PEER_HOST:PORT\`) and, once that has succeeded, start it with --join and an empty --data-dir`;
}

/** The error for a data directory that differs from the one the cluster has recorded for the member. */
export function disownedError(
  path: string,
  member: { readonly name: string; readonly memberId: number; readonly reason?: string },
): UnusableDataDirectory {
  const { name, reason = "the cluster has seen another copy of it, or entries that it lacks" } = member;
  return new UnusableDataDirectory(
    `${path} is not the newest directory of ${memberLabel(member)}: ${reason}. It may lack votes and log entries of the member, so it must not be used again, but keep it until ${deletionCheck(name)} passes. If the member does not run elsewhere, replace it (\`quorate member replace ${name}\`), and start it with --join and an empty --data-dir; with --auto-replace, only empty the directory. See \`quorate runbook damaged-data-directory\``,
  );
}
