import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);

/** What `runAsCommonJs` must report. */
export const commonJsResults = {
  isOneCopy: true,
  result: "held",
  matches: ["Fenced", "OwnershipLost", "QuorateError"],
};

/**
 * Uses the SDK and the testing package as Jest does, with a `require` that cannot load ES modules. The
 * program also starts the thread of `busyForMs`, and compares an error with the classes that `import` gives.
 */
export async function runAsCommonJs(folder: string, sdk: string): Promise<unknown> {
  const program = `const sdk = require("${sdk}");
    require("${sdk}/grpc-resolver");
    (async () => {
      const other = await import("${sdk}");
      const cluster = await require("${sdk}/testing").startCluster();
      const quorate = await sdk.connect(cluster.endpoints, { busyForMs: 60_000 });
      const result = await quorate.withLock("/l", () => "held");
      const error = await quorate.put("/a", "1", { fence: { key: "/l", token: 1 } }).catch((thrown) => thrown);
      console.log(JSON.stringify({
        isOneCopy: other.connect === sdk.connect,
        result,
        matches: Object.keys(other).filter((name) => typeof other[name] === "function" && other[name].prototype && error instanceof other[name]),
      }));
      await quorate.close();
      await cluster.close();
    })();`;
  writeFileSync(join(folder, "required.cjs"), program);
  const args = ["--no-experimental-require-module", "required.cjs"];
  return JSON.parse((await run(process.execPath, args, { cwd: folder })).stdout);
}
