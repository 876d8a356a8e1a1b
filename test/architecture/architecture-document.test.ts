import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { drawnArrows } from "./drawing.js";

const root = fileURLToPath(new URL("../..", import.meta.url));
const path = join(root, "docs/architecture.md");
const document = readFileSync(path, "utf8");

/** A step of a journey through the code: ``1. `server/src/node/node.ts` `turn` …``. */
const hop = /^\d+\. `([^`]+\.ts)` `([^`]+)`/gm;

/** Whether a source defines a function, method or accessor of that name. */
function defines(source: string, name: string): boolean {
  const definition = `^ *(?:export |static |async |get |function\\*? ?|const |\\*)*#?${name}\\b(?:<[^(]*>)?(?:\\(|: \\w+.* = \\()`;
  return new RegExp(definition, "m").test(source);
}

describe("docs/architecture.md", () => {
  it("follows a put and a lock through functions that there are", () => {
    const hops = [...document.matchAll(hop)].map(([, file = "", name = ""]) => ({ file, name }));
    expect(hops.length).toBeGreaterThan(0);
    const wrong = hops.filter(({ file, name }) => {
      const source = join(root, file);
      return !existsSync(source) || !defines(readFileSync(source, "utf8"), name);
    });
    expect(wrong).toEqual([]);
  });

  // `npx vitest run test/architecture -u` draws them anew.
  it("draws the arrows as they are enforced", async () => {
    const drawn = document.replace(/^```mermaid\n[^`]*```$/m, () => drawnArrows());
    expect(drawn).toContain(drawnArrows());
    await expect(drawn).toMatchFileSnapshot(path);
  });
});
