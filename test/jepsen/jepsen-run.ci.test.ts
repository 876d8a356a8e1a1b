import { expect, test } from "vitest";
import { JepsenRun } from "./jepsen-run.ts";

test("a run that fails to start shows its output in the test's failure", async () => {
  await using run = new JepsenRun("--with", "containers", "--engine", "no-such-engine");
  await expect(run.begun()).rejects.toThrow("no-such-engine: not installed");
  expect(() => run.results).toThrow(/no results\.json.*no-such-engine: not installed/s);
});
