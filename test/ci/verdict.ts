import type { OptionalTool, Tests } from "./optional-tools.ts";

/** The fields of a Vitest JSON report that are checked. */
export interface Report {
  readonly success: boolean;
  readonly testResults: readonly {
    /** The absolute path of the test file. */
    readonly name: string;
    readonly assertionResults: readonly { readonly fullName: string; readonly status: string }[];
  }[];
}

/** The result of evaluating a test run. The run passes if there are no problems. */
export interface TestRunResult {
  /** A line for each missing tool. */
  readonly notes: readonly string[];
  readonly problems: readonly string[];
  readonly summary: string;
}

/** Returns whether `file` is the selected file or is in the selected folder. */
export function covers({ path }: Tests, file: string): boolean {
  return path.endsWith("/") ? file.startsWith(path) : file === path;
}

/**
 * Judges the reports of a run. A test may be skipped only if a tool that it needs is missing.
 *
 * @param root The absolute path of the repository, with a final slash.
 * @param isRequired Whether the run must fail if the tool of this name is missing.
 */
export function judge(
  reports: readonly Report[],
  root: string,
  tools: readonly OptionalTool[],
  isRequired: (name: string) => boolean,
): TestRunResult {
  const missing = tools.filter((tool) => !tool.isPresent());
  const problems: string[] = [];
  const skipsByTool = new Map<OptionalTool, number>();
  const counts = { passed: 0, failed: 0, skipped: 0 };

  for (const [index, { success, testResults }] of reports.entries()) {
    const passedBefore = counts.passed;
    for (const { name, assertionResults } of testResults) {
      const file = name.startsWith(root) ? name.slice(root.length) : name;
      for (const { fullName, status } of assertionResults) {
        if (status === "passed" || status === "failed") {
          counts[status] += 1;
          continue;
        }
        counts.skipped += 1;
        const isNeeded = (tests: Tests): boolean =>
          covers(tests, file) && fullName.includes(tests.title ?? "");
        // Other states, such as "todo" and "pending", have nothing to do with tools.
        const reason = status === "skipped" ? missing.find(({ tests }) => tests.some(isNeeded)) : undefined;
        if (reason === undefined) problems.push(`unexpected skip: ${file}: ${fullName}`);
        else skipsByTool.set(reason, (skipsByTool.get(reason) ?? 0) + 1);
      }
    }
    if (!success) problems.push(`part ${index + 1} of the tests failed`);
    if (counts.passed === passedBefore) problems.push(`no test passed in part ${index + 1}`);
  }

  const notes = missing.map((tool) => {
    if (isRequired(tool.name)) problems.push(`${tool.name} is required, but missing`);
    const effect =
      tool.tests.length === 0
        ? "some tests check less"
        : `${skipsByTool.get(tool) ?? 0} of the tests skipped`;
    return `${tool.name} is missing: ${effect}`;
  });
  const summary = `${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`;
  return { notes, problems, summary };
}
