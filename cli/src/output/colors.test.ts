import { expect, it } from "vitest";
import { type ColorChoice, colorsFor } from "./colors.ts";

it.each<[boolean, ColorChoice, boolean, Record<string, string>]>([
  [true, "auto", true, {}],
  [false, "auto", false, {}],
  [false, "auto", true, { NO_COLOR: "1" }],
  [false, "auto", true, { TERM: "dumb" }],
  [true, "auto", false, { FORCE_COLOR: "1" }],
  [false, "auto", true, { FORCE_COLOR: "0" }],
  [true, "always", false, { NO_COLOR: "1" }],
  [false, "never", true, { FORCE_COLOR: "1" }],
])("colour is %s for --color %s (terminal: %s, environment: %j)", (colored, choice, interactive, env) => {
  expect(colorsFor(choice, { interactive, env }).red("x") !== "x").toBe(colored);
});
