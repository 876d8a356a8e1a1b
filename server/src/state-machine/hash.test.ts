import { expect, it } from "vitest";
import { hexOf } from "./hash.ts";

it("formats each lane as eight digits without a sign", () => {
  expect(hexOf(0, -1)).toBe("00000000ffffffff");
  expect(hexOf(0x0102_0a0b, -(2 ** 31))).toBe("01020a0b80000000");
});
