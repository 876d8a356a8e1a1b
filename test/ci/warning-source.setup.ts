// Names the test during which Node.js printed a process warning.
import { afterAll, expect } from "vitest";

function nameSource(): void {
  const { testPath, currentTestName } = expect.getState();
  process.stderr.write(`(during ${testPath} > ${currentTestName})\n`);
}

process.on("warning", nameSource);
afterAll(() => void process.off("warning", nameSource));
