import { expect, it } from "vitest";
import { runProgram } from "./run-program.ts";

it.each([
  ["", 0],
  ["true | exit 3", 3],
])("the shell's line %j exits with %d", async (line, code) => {
  expect(await runProgram(line, { environment: {}, input: undefined }, new AbortController().signal)).toBe(
    code,
  );
});
