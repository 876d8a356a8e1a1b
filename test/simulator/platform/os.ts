import { performance } from "../world/globals.js";

export { availableParallelism, homedir, tmpdir } from "node:os";

/** Replaces `uptime` of `node:os`, in seconds. Simulated machines are never suspended. */
export function uptime(): number {
  return performance.now() / 1_000;
}

/** The real name would make a seed differ between machines. */
export function hostname(): string {
  return "simulated";
}
