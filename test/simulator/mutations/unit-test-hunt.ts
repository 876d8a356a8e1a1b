import { spawn } from "node:child_process";
import { join } from "node:path";
import { root } from "../build/bundle.js";
import type { Caught } from "./hunt.js";
import type { Mutation } from "./mutation.js";

/** A test in vitest's JSON report. */
export interface TestResult {
  readonly status: string;
  readonly fullName: string;
  readonly failureMessages: readonly string[];
}

/** Matches the start of the error message from a failed `expect`, property or invariant. */
const ASSERTION =
  /^(?:AssertionError|InvariantViolat(?:ion|ed)\b|Error: (?:expected |state machine invariant broken|Property failed|promise (?:resolved|rejected)|Snapshot))/;

/**
 * Returns the first test whose assertion failed, or undefined if all tests passed.
 *
 * @throws Error if no test ran, or if tests failed only by a crash or a timeout.
 */
export function judgeTests(results: readonly TestResult[]): Caught | undefined {
  if (results.length === 0) throw new Error("no test was run");
  const failed = results.filter(({ status }) => status === "failed");
  const caught = failed.find(({ failureMessages }) => failureMessages.some((text) => ASSERTION.test(text)));
  if (caught !== undefined) return { by: `test "${caught.fullName.trim()}"`, seeds: undefined };
  const [crashed] = failed;
  if (crashed === undefined) return undefined;
  throw new Error(`"${crashed.fullName.trim()}" failed, but by no assertion: ${crashed.failureMessages[0]}`);
}

/** Runs the mutation's tests against the mutated source and evaluates the results with `judgeTests`. */
export async function huntInTests(mutation: Mutation): Promise<Caught | undefined> {
  const child = spawn(
    process.execPath,
    [join(root, "node_modules", "vitest", "vitest.mjs"), "run", "--reporter=json", ...(mutation.tests ?? [])],
    {
      cwd: root,
      env: { ...process.env, QUORATE_MUTATION: JSON.stringify(mutation.edits) },
      stdio: ["ignore", "pipe", "inherit"],
    },
  );
  let report = "";
  child.stdout.on("data", (piece: Buffer) => {
    report += piece.toString();
  });
  await new Promise((resolve) => child.once("close", resolve));
  const start = report.indexOf("{");
  const { testResults } = JSON.parse(report.slice(start)) as {
    testResults: { assertionResults: TestResult[] }[];
  };
  return judgeTests(testResults.flatMap(({ assertionResults }) => assertionResults));
}
