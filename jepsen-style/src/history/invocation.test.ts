import { expect, test } from "vitest";
import { eventOf } from "./event.ts";
import { OpenInvocations } from "./invocation.ts";

test.each([
  [null, 1],
  [1, null],
])("with the argument %j, a value of 1 beside an output of null has the result %j", (argument, result) => {
  const open = new OpenInvocations();
  const add = (type: string, value: unknown, line: number) =>
    open.add({ line, event: eventOf({ process: 0, type, f: "f", value, output: null }, line) }, line);
  add("invoke", argument, 1);
  expect(add("ok", 1, 2)?.completion?.event.value).toBe(result);
});
