import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { root } from "../cli/cli-run.ts";
import { type Broken, placeOf } from "./released.ts";

const run = promisify(execFile);
const wire = JSON.stringify({ version: "v2", breaking: { use: ["WIRE"] } });

/** Reports wire incompatibilities with a version's clients and nodes. `before` holds its `.proto` files. */
export async function brokenWire(version: string, before: string): Promise<Broken[]> {
  const buf = join(root, "node_modules", ".bin", "buf");
  const args = ["breaking", join(root, "proto"), "--against", before, "--config", wire];
  const { stdout, code } = await run(buf, args).then(
    ({ stdout }) => ({ stdout, code: 0 }),
    (failure: { stdout: string; code: number }) => failure,
  );
  const lines = stdout.split("\n").filter((line) => line !== "");
  if (code !== 0 && lines.length === 0) throw new Error(`buf breaking ended with ${code}`);
  const promised = placeOf(version, "interface.tar.gz: proto");
  // The changelog quotes this text, so it must not depend on the checkout's path or on line numbers.
  return lines.map((line) => ({
    what: line.replace(/^.*?([\w-]+\.proto):\d+:\d+:/, "$1: ").replace(/ See http.*/, ""),
    promised,
  }));
}
