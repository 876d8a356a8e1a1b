import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { runtimeWarning } from "./runtime-warning.js";

it("warns of exactly the versions of Node.js that the manual advises against", () => {
  const manual = readFileSync(new URL("../../../docs/installation.md", import.meta.url), "utf8");
  const minors = Array.from({ length: 200 }, (_, minor) => minor);
  const warned = [20, 22, 24, 26]
    .flatMap((major) => minors.map((minor) => `${major}.${minor}`))
    .filter((version) => runtimeWarning(`${version}.1`) !== undefined);
  expect(warned).toEqual(["24.15", "24.16", "24.17", "24.18"]);
  expect(manual).toContain(`Node.js ${warned[0]} to ${warned.at(-1)} have`);
});
