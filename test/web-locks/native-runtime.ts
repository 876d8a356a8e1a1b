import { isInstalled } from "../etcd/ecosystem/programs.js";
import { findRuntime, type Runtime } from "../packages/runtimes.js";

const isBuiltIn = Reflect.get(globalThis, "navigator")?.locks !== undefined;

/** Whether this Node.js has `navigator.locks`, or micromamba can install one that has. */
export function hasNativeLocks(): boolean {
  return isBuiltIn || (!process.versions.node.startsWith("24.") && isInstalled("micromamba"));
}

/** Returns a Node.js with `navigator.locks`, which is installed into `folder` if necessary. */
export function nativeRuntime(folder: string): Promise<Runtime> {
  return findRuntime(isBuiltIn ? process.versions.node : "24", folder);
}
