import { afterEach, expect, it, vi } from "vitest";
import { NoQuorum, QuotaExceeded } from "../errors/quorate-error.ts";
import { RejectionWarning, WARN_AFTER_MS } from "./rejection-warning.ts";

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

it("warns once about persistent rejections, and again only after a success", async () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  const warning = new RejectionWarning("work: it waits");
  const full = new QuotaExceeded("full");
  const fail = async (...errors: Error[]): Promise<void> => {
    for (const error of errors) {
      await expect(warning.of(Promise.reject(error))).rejects.toBe(error);
      vi.advanceTimersByTime(WARN_AFTER_MS);
    }
  };
  await fail(full, new NoQuorum("away"), new NoQuorum("away"), full);
  expect(warn).not.toHaveBeenCalled();
  await fail(full, full);
  const said = [
    "work: it waits until this is fixed: full",
    { type: "QuorateWarning", code: "QUOTA_EXCEEDED" },
  ];
  expect(warn.mock.calls).toEqual([said]);
  expect(warning.rejection).toBe(full);
  expect(await warning.of(Promise.resolve(7))).toBe(7);
  expect(warning.rejection).toBeUndefined();
  await fail(full, full);
  expect(warn.mock.calls).toEqual([said, said]);
});
