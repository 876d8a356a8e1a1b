import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { drawnArrows } from "./drawing.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const path = join(root, "server/ARCHITECTURE.md");
const document = readFileSync(path, "utf8");

/** Matches a step of a code walkthrough: ``1. `server/src/node/node.ts` `turn` …``. */
const hop = /^\d+\. `([^`]+\.ts)` `([^`]+)`/gm;

/** Returns whether `source` defines a function, method or accessor called `name`. */
function defines(source: string, name: string): boolean {
  const definition = `^ *(?:export |static |async |get |function\\*? ?|const |\\*)*#?${name}\\b(?:<[^(]*>)?(?:\\(|: \\w+.* = \\()`;
  return new RegExp(definition, "m").test(source);
}

describe("server/ARCHITECTURE.md", () => {
  it("the put and lock walkthroughs name functions that exist", () => {
    const hops = [...document.matchAll(hop)].map(([, file = "", name = ""]) => ({ file, name }));
    expect(hops.length).toBeGreaterThan(0);
    const wrong = hops.filter(({ file, name }) => {
      const source = join(root, file);
      return !existsSync(source) || !defines(readFileSync(source, "utf8"), name);
    });
    expect(wrong).toEqual([]);
  });

  // `npx vitest run test/architecture -u` regenerates the diagram.
  it("the dependency diagram matches the enforced import rules", async () => {
    const drawn = document.replace(/^```mermaid\n[^`]*```$/m, () => drawnArrows());
    expect(drawn).toContain(drawnArrows());
    await expect(drawn).toMatchFileSnapshot(path);
  });
});
