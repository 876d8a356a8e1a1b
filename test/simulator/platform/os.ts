import { performance } from "../world/globals.js";

export { availableParallelism, homedir, tmpdir } from "node:os";

/** Replaces that of `node:os`: no simulated machine is ever suspended. In seconds. */
export function uptime(): number {
  return performance.now() / 1_000;
}

/** The real name would make a seed differ between machines. */
export function hostname(): string {
  return "simulated";
}
