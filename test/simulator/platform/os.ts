import { performance } from "../world/globals.ts";

export { availableParallelism, homedir, tmpdir } from "node:os";

/** Replaces `uptime` of `node:os`, in seconds. Simulated machines are never suspended. */
export function uptime(): number {
  return performance.now() / 1_000;
}

/** A fixed host name keeps runs reproducible across machines. */
export function hostname(): string {
  return "simulated";
}
