import { pathToFileURL } from "node:url";
import { bundleSimulation, withBundleFolder } from "../build/bundle.ts";
import type { Overrides } from "../run/options.ts";
import type * as ScriptRun from "./script-run.ts";

let bundle: Promise<typeof ScriptRun> | undefined;

/** Bundles the server and the SDK for the simulator. */
function load(): Promise<typeof ScriptRun> {
  return withBundleFolder(async (folder) => {
    const file = await bundleSimulation(folder, undefined, "scripts/script-run.ts");
    return await import(pathToFileURL(file).href);
  });
}

/**
 * Runs a script against a simulated cluster, and resolves to the hash of its trace, which depends only on the
 * script and the options. The script must wait for nothing but its scene.
 */
export async function scenario(script: ScriptRun.Script, options: Overrides = {}): Promise<string> {
  bundle ??= load();
  return await (await bundle).runScript(options, script);
}
