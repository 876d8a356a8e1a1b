import { performance } from "../world/globals.js";

export { availableParallelism, homedir, tmpdir } from "node:os";

/** Replaces that of `node:os`: no simulated machine is ever suspended. In seconds. */
export function uptime(): number {
  return performance.now() / 1_000;
}
