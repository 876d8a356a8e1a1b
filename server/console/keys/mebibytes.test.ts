import { expect, it } from "vitest";
import { bytesOfMib, mibText } from "./mebibytes.ts";

it.each(["0", "0.001", "1.5", "2048"])("a quota of %s MiB is shown as it was entered", (text) =>
  expect(mibText(bytesOfMib(Number(text)))).toBe(text),
);

it("keeps any number of bytes, and never turns a tiny quota into no limit", () => {
  for (const bytes of [1, 1_000, 1_048_577, 10 ** 12]) expect(bytesOfMib(Number(mibText(bytes)))).toBe(bytes);
  expect(bytesOfMib(1e-9)).toBe(1);
});
