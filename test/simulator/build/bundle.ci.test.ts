import { readFile } from "node:fs/promises";
import { expect, it } from "vitest";
import { bundleSimulation, withBundleFolder } from "./bundle.ts";

it("the simulation does not depend on how its process was started", async () => {
  const code = await withBundleFolder(async (folder) => readFile(await bundleSimulation(folder), "utf8"));
  const statements = code.split("\n").filter((line) => !/^\s*(?:\/?\*|\/\/)/.test(line));
  expect(statements.filter((line) => /\bprocess\.(?:env|argv|pid)\b/.test(line))).toEqual([]);
});
