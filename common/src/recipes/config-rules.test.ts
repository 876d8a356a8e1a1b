import { expect, it } from "vitest";
import { publishesFlags } from "./config-rules.js";

it.each([{ flags: ["-O2"] }, { flags: { dark: true } }])(
  "checks %j only if it replaces flagd's flags",
  (own) => {
    expect(publishesFlags(own, own)).toBe(false);
    expect(publishesFlags({ flags: {} }, own)).toBe(true);
    expect(publishesFlags({ flags: { dark: { state: "ENABLED" } } }, own)).toBe(true);
  },
);
