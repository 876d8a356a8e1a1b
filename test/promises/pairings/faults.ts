import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { commandOf, sdkUrlOf } from "../../built-checkout.ts";
import { root } from "../../cli/cli-run.ts";
import { TestProcess } from "../../test-process.ts";
import type { Checkouts } from "./pairing.ts";

/** Runs `mixed-locks.mjs` on new nodes under the fault tester. A failed run keeps its files. */
export async function problemsUnderFaults(checkouts: Checkouts): Promise<string[]> {
  const out = mkdtempSync(join(tmpdir(), "quorate-mixed-locks-"));
  const args = [
    ...[commandOf(checkouts.new, "quorate-jepsen"), "run", "--nodes", "3", "--out", out],
    ...["--workload", join(root, "test/promises/pairings/mixed-locks.mjs")],
    ...["--nemesis", "kill,pause,partition,client-pause"],
    ...["--concurrency", "10", "--rate", "30", "--time-limit", "60"],
  ];
  const env = { ...process.env, OLD_SDK: sdkUrlOf(checkouts.old) };
  const { code } = await new TestProcess([process.execPath, ...args], { env, stdout: 2, stderr: 2 }).ended;
  if (code !== 0) return [`the fault tester exited with ${code}; see ${out}`];
  rmSync(out, { recursive: true });
  return [];
}
