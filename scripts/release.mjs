// `npm run release`: packs the packages, installs the archives outside the checkout and uses them. It
// publishes these same archives only with `--publish`. See scripts/RELEASING.md.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { tryArchives } from "../test/packages/archives.ts";
import { checkTag, pack, publish, versionOf } from "./release-steps.mjs";

const root = join(import.meta.dirname, "..");
const scratch = mkdtempSync(join(tmpdir(), "quorate-release-"));
try {
  const { values } = parseArgs({
    options: {
      out: { type: "string" },
      tag: { type: "string" },
      repository: { type: "string" },
      publish: { type: "boolean" },
    },
  });
  if (values.publish) {
    if (!values.tag || !values.repository) throw new Error("--publish needs --tag and --repository");
    const changes = execFileSync("git", ["status", "--porcelain"], { cwd: root, encoding: "utf8" });
    if (changes !== "") throw new Error(`the checkout has uncommitted changes:\n${changes}`);
  }
  if (values.tag !== undefined) checkTag(root, values.tag);
  const version = versionOf(root);
  const out = resolve(values.out ?? join(scratch, "archives"));
  mkdirSync(out, { recursive: true });
  const archives = pack(root, out, values.repository);
  await tryArchives(archives, version, scratch);
  if (values.publish) publish(root, archives, version);
  else console.log(`dry run: both packages at ${version} install and work; nothing was published`);
} catch (error) {
  process.stderr.write(`release: ${error.message}\n`);
  process.exitCode = 1;
} finally {
  rmSync(scratch, { recursive: true, force: true, maxRetries: 5 });
}
