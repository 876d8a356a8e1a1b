import { optionalTools } from "../ci/optional-tools.ts";
import { covers } from "../ci/verdict.ts";
import type { SourceFile, Violation } from "./source-file.ts";

const LIST = "test/ci/optional-tools.ts";
/** Matches the constructs that skip tests. */
const skipping = /^\s*(?:(?:it|test|describe)\.(?:runIf|skipIf)|skipUnless)\(|\(\{ skip \}\)/m;

/**
 * Finds mismatches between the list of optional tools and the tests that can be skipped. `.ci/run` would
 * detect them only on a machine that lacks the tool.
 */
export function skipViolations(sources: readonly SourceFile[]): Violation[] {
  const files = sources.filter(({ path }) => path.endsWith(".test.ts"));
  const listed = optionalTools.flatMap(({ tests }) => tests);
  const unlisted = files.filter(
    ({ path, source }) => skipping.test(source) && !listed.some((tests) => covers(tests, path)),
  );
  const stale = listed.filter(
    (tests) => !files.some(({ path, source }) => covers(tests, path) && source.includes(tests.title ?? "")),
  );
  return [
    ...unlisted.map(({ path }) => ({ path, line: 0, message: `can skip tests: name their tool in ${LIST}` })),
    ...stale.map((tests) => ({ path: LIST, line: 0, message: `no test matches ${JSON.stringify(tests)}` })),
  ];
}
