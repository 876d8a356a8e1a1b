import { expect, it } from "vitest";
import type { OptionalTool } from "./optional-tools.ts";
import { judge, type Report, type TestRunResult } from "./verdict.ts";

const tools: readonly OptionalTool[] = [
  { name: "helm", isPresent: () => false, tests: [{ path: "test/helm.test.ts", title: "renders" }] },
  { name: "chromium", isPresent: () => false, tests: [{ path: "test/console/" }] },
  { name: "tmux", isPresent: () => true, tests: [{ path: "test/screen.test.ts" }] },
  { name: "fish", isPresent: () => false, tests: [] },
];

type Result = readonly [file: string, fullName: string, status: string];
const passed: Result = ["test/a.test.ts", "works", "passed"];

function report(...results: Result[]): Report {
  return {
    success: results.every(([, , status]) => status !== "failed"),
    testResults: results.map(([file, fullName, status]) => ({
      name: `/repo/${file}`,
      assertionResults: [{ fullName, status }],
    })),
  };
}

const verdictOf = (...reports: Report[]): TestRunResult => judge(reports, "/repo/", tools, () => false);

it("accepts tests that are skipped for a missing tool, and names each missing tool", () => {
  const first = report(passed, ["test/helm.test.ts", "the chart renders", "skipped"]);
  const rest = report(
    passed,
    ["test/console/keys.test.ts", "lists", "skipped"],
    ["test/console/page.test.ts", "opens", "skipped"],
  );
  expect(verdictOf(first, rest)).toEqual({
    notes: [
      "helm is missing: 1 of the tests skipped",
      "chromium is missing: 2 of the tests skipped",
      "fish is missing: some tests check less",
    ],
    problems: [],
    summary: "2 passed, 0 failed, 3 skipped",
  });
});

it.each<readonly [string, ...Result]>([
  ["whose tool is present", "test/screen.test.ts", "draws", "skipped"],
  ["that needs no tool", "test/a.test.ts", "renders", "skipped"],
  ["that only shares a file with those of a missing tool", "test/helm.test.ts", "has a schema", "skipped"],
  ["whose path only begins like that of a folder", "test/console.test.ts", "opens", "skipped"],
  ["that is still to be written", "test/helm.test.ts", "renders", "todo"],
  ["that never finished", "test/helm.test.ts", "renders", "pending"],
])("rejects the skip of a test %s", (_, file, name, status) => {
  expect(verdictOf(report(passed, [file, name, status])).problems).toEqual([
    `unexpected skip: ${file}: ${name}`,
  ]);
});

it("rejects a run that lacks a required tool, even if no test was skipped", () => {
  const { problems } = judge([report(passed)], "/repo/", tools, (name) => name !== "chromium");
  expect(problems).toEqual(["helm is required, but missing", "fish is required, but missing"]);
});

it("rejects a run with a part that failed or ran no test", () => {
  expect(verdictOf(report(passed, ["test/a.test.ts", "breaks", "failed"]), report())).toMatchObject({
    problems: ["part 1 of the tests failed", "no test passed in part 2"],
    summary: "1 passed, 1 failed, 0 skipped",
  });
});
