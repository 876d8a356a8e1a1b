// Fails a test that causes a process warning without asserting it.
import { afterAll, afterEach, expect } from "vitest";

const { nextTick } = process;
const warnings: string[] = [];
const record = (warning: Error): void => void warnings.push(warning.stack ?? warning.message);

async function expectNoWarning(): Promise<void> {
  // Node.js emits a warning on the next tick, which would otherwise come during the next test.
  await new Promise(nextTick);
  expect(warnings.splice(0), "fix this warning, or assert it with test/warnings.ts").toEqual([]);
}

process.on("warning", record);
afterEach(expectNoWarning);
afterAll(() => expectNoWarning().finally(() => process.off("warning", record)));
