import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { deployed } from "./program.ts";

it.each([
  ["../Dockerfile", /image\.version="(.+)"/],
  ["helm/quorate/Chart.yaml", /^appVersion: (.+)$/m],
  ["kubernetes/base/kustomization.yaml", /newTag: (.+)/],
])("%s names the current version", (file, version) => {
  const { version: ours } = JSON.parse(readFileSync(deployed("../package.json"), "utf8")) as {
    version: string;
  };
  expect(version.exec(readFileSync(deployed(file), "utf8"))?.[1]).toBe(ours);
});
