import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { root } from "../simulator/build/bundle.ts";
import type { Installation } from "./installation.ts";

/** An operator's working directory, from which the commands of docs/kubernetes.md run as they are printed. */
export class Manual implements Disposable {
  readonly directory = mkdtempSync(join(tmpdir(), "quorate-manual-"));

  /** Sets the image in the manifests that the commands apply, as the manual says. */
  constructor(image: string) {
    mkdirSync(join(this.directory, "deploy/kubernetes"), { recursive: true });
    for (const file of ["deploy/kubernetes/recover.yaml", "deploy/kubernetes/restore.yaml"]) {
      const manifest = readFileSync(join(root, file), "utf8");
      writeFileSync(join(this.directory, file), manifest.replace(/image: .*/, `image: ${image}`));
    }
  }

  /** Runs the first block of commands below a heading. */
  follow(heading: string, installation: Installation): void {
    const page = readFileSync(join(root, "docs/kubernetes.md"), "utf8");
    const [, commands] = RegExp(`^#+ ${heading}\\n[^]*?\`\`\`text\\n([^]*?)\`\`\``, "m").exec(page) ?? [];
    assert(commands !== undefined, `the manual has no commands below "${heading}"`);
    installation.shell(commands, this.directory);
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true });
  }
}
