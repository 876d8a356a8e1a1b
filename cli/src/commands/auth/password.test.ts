import { expect, it } from "vitest";
import { memoryTerminal } from "../../../test-support/memory-terminal.ts";
import { readPassword } from "./password.ts";

it.each([
  ["open sesame\n", "open sesame", false],
  ["\ufeffopen sesame\r\n", "open sesame", false],
  ["open sesame \r\n", "open sesame ", true],
  ["open sesame\n\n", "open sesame\n", true],
  ["anna\nopen sesame\n", "anna\nopen sesame", true],
])(
  "reads %j as the password %j (warning about invisible characters: %j)",
  async (input, password, isStderrTerminal) => {
    const terminal = memoryTerminal({}, input);
    expect(await readPassword(terminal, undefined, "")).toBe(password);
    expect(terminal.stderr().includes("which count as part of it")).toBe(isStderrTerminal);
  },
);
