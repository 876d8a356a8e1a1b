import { expect, it, vi } from "vitest";
import { memoryTerminal } from "../../../test-support/memory-terminal.ts";
import { runCli } from "../../program.ts";
import * as directoryChecks from "./directory-checks.ts";

it("doctor prints the console's severity labels, and keeps the original severities in JSON", async () => {
  const findings = (["wrong", "risky", "risky"] as const).map((severity) => ({
    severity,
    check: "disk",
    node: null,
    problem: "problem",
    advice: "Advice.",
  }));
  vi.spyOn(directoryChecks, "directoryFindings").mockResolvedValue(findings);
  const [text, json] = [memoryTerminal(), memoryTerminal()];
  expect(await runCli(["doctor", "data"], text)).toBe(1);
  expect(text.stdout()).toMatch(
    /^error {4}problem\n {9}Advice.\nwarning {2}problem\n.*: 1 error, 2 warnings\n$/s,
  );
  await runCli(["doctor", "data", "--output", "json"], json);
  expect(JSON.parse(json.stdout())).toMatchObject({ findings });
});
