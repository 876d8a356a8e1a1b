import { spawnSync } from "node:child_process";

// Root without CAP_KILL may start another user's process but not signal it, like a user of sudo.

/** The prefix of a shell command that runs it without CAP_KILL. */
export const WITHOUT_KILL = "setpriv --bounding-set -kill --inh-caps -kill";

/** The prefix of a shell command that runs it as nobody, without the caller's variables. */
export const AS_NOBODY = "setpriv --reuid 65534 --regid 65534 --clear-groups --reset-env";

/** Whether this process may use both. */
export function canDropKill(): boolean {
  return spawnSync(`${WITHOUT_KILL} ${AS_NOBODY} true`, { shell: true }).status === 0;
}
