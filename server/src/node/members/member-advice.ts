import { idText } from "../../raft/index.js";
import type { Identity } from "../../storage/identity/identity-file.js";

/** Formats a member as `quorate member list` does. */
export function memberLabel({ name, memberId }: Pick<Identity, "name" | "memberId">): string {
  return `member "${name}" (${idText(memberId)})`;
}

/** Returns step-by-step instructions for replacing a member that has lost its data. */
export function replaceAdvice(name: string): string {
  return `replace the member (\`quorate member replace ${name}\`), and start it with --join and an empty --data-dir. With --auto-replace, only empty the directory`;
}

/** Returns instructions for re-adding a node that was removed. */
export function addAdvice(name: string): string {
  return `add it again (\`quorate member add ${name} PEER_HOST:PORT\`), and start it with --join and an empty --data-dir`;
}

/** Advice for a data directory that differs from the one the cluster has recorded for the member. */
export function disownedAdvice(name: string): string {
  return `It may lack votes and log entries of the member, so it must not be used again. If the member runs elsewhere, delete this directory; otherwise ${replaceAdvice(name)}`;
}
