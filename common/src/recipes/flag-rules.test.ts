import { expect, it } from "vitest";
import { flagsProblem, hasValidFlags } from "./flag-rules.ts";

function problemOf(version: unknown): string | undefined {
  const targeting = { if: [{ sem_ver: [{ var: "version" }, ">=", version] }, "on", null] };
  return flagsProblem({
    flags: { dark: { state: "ENABLED", variants: { on: true }, defaultVariant: "on", targeting } },
  });
}

it.each(["1.2.3", "1.1", "v1.0.0", "V2", 3])("accepts the version %s, which flagd can compare", (version) => {
  expect(problemOf(version)).toBeUndefined();
});

it.each(["latest", "2.0.0.0"])("rejects the version %s", (version) => {
  expect(problemOf(version)).toMatch(/invalid/);
});

it("only a valid document with a flag is evidence that providers read it", () => {
  const dark = { state: "ENABLED", variants: { on: true }, defaultVariant: "on" };
  expect(hasValidFlags({ flags: { dark } })).toBe(true);
  for (const other of [
    undefined,
    null,
    { flags: {} },
    { flags: ["-O2"] },
    { flags: { dark: true } },
    { dark },
  ])
    expect(hasValidFlags(other)).toBe(false);
});
