import { expect, it } from "vitest";
import { fieldOf } from "../keys/value.ts";
import { flagsIn } from "./flags.ts";

const entry = (value: unknown) => ({ path: "/f/flags", value: fieldOf(JSON.stringify(value)) });

it("parses feature flags, and returns none for other documents", () => {
  const flags = {
    dark: {
      state: "ENABLED",
      variants: { on: true, off: false },
      defaultVariant: "on",
      targeting: { if: [] },
    },
    old: { state: "DISABLED", variants: { on: true } },
  };
  expect(flagsIn(entry({ flags }))).toEqual([
    { name: "dark", isOn: true, byDefault: "on: true", variants: ["on", "off"], hasRules: true },
    { name: "old", isOn: false, byDefault: "", variants: ["on"], hasRules: false },
  ]);
  for (const other of [7, [], { flags: [1] }, null]) expect(flagsIn(entry(other))).toEqual([]);
  expect(flagsIn({ path: "/x", value: fieldOf("no JSON") })).toEqual([]);
  expect(flagsIn(undefined)).toEqual([]);
});
