import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Page } from "playwright-core";

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

interface Violation {
  readonly id: string;
  readonly nodes: readonly { readonly html: string }[];
}

/** The accessibility violations that axe finds on the page, with their elements. */
export async function violations(page: Page): Promise<string[]> {
  if (await page.evaluate<boolean>('typeof axe === "undefined"')) {
    // The Content Security Policy blocks injected scripts, so load axe through the DevTools protocol.
    const tools = await page.context().newCDPSession(page);
    await tools.send("Runtime.evaluate", { expression: axe });
    await tools.detach();
  }
  // Report only violations: describing every passing element takes longer than the checks.
  const found = await page.evaluate<Violation[]>(
    'axe.run({ resultTypes: ["violations"] }).then(({ violations }) => violations)',
  );
  return found.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(" ")}`);
}
