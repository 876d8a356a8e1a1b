import { expect, it } from "vitest";
import { memoryTerminal } from "../../test-support/memory-terminal.ts";
import { colorsFor } from "./colors.ts";
import { escaping } from "./control-characters.ts";

it("keeps a colour, but not the same sequence in the coloured text", () => {
  const terminal = memoryTerminal();
  escaping(terminal).out(colorsFor("always", terminal).red("a\u001b[31m\tb\n"));
  expect(terminal.stdout()).toBe("\u001b[31ma\\u001b[31m\tb\n\u001b[39m");
});

it("follows the size of the window", () => {
  const terminal = memoryTerminal();
  const wrapped = escaping(terminal);
  Object.assign(terminal, { columns: 80, rows: 24 });
  expect(wrapped).toMatchObject({ columns: 80, rows: 24 });
});
