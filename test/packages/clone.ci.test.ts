import { execFile } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, it } from "vitest";

const run = promisify(execFile);
const root = join(import.meta.dirname, "../..");
let clone: string;

beforeEach(() => {
  clone = mkdtempSync(join(tmpdir(), "quorate-clone-"));
});

afterEach(() => {
  rmSync(clone, { recursive: true, force: true });
});

it("programs in a clone can import the SDK by its installed package name", async () => {
  cpSync(join(root, "package.json"), join(clone, "package.json"));
  const { parts, linkParts } = await import(join(root, "scripts/parts.mjs"));
  for (const folder of Object.values<string>(parts)) {
    if (folder.includes("/")) continue;
    mkdirSync(dirname(join(clone, folder)), { recursive: true });
    symlinkSync(join(root, folder), join(clone, folder));
  }
  // Simulate the copies left by an earlier `npm pack`, which must be replaced.
  mkdirSync(join(clone, "packages/sdk/dist"), { recursive: true });
  // So must the link of a clone that has been moved.
  symlinkSync(join(clone, "old-place/testing"), join(clone, "packages/testing"));
  linkParts(clone);
  linkParts(clone);
  const program = `import { connect } from "quorate";
    import { startCluster } from "quorate/testing";
    console.log(typeof connect, typeof startCluster);`;
  const { stdout } = await run(process.execPath, ["--input-type=module", "-e", program], { cwd: clone });
  expect(stdout).toBe("function function\n");
});
