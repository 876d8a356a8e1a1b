import { expect, onTestFinished, vi } from "vitest";

/**
 * Asserts that the current test causes process warnings with each of these codes and with no other, and keeps
 * Node.js from printing them. Call it before the first warning.
 */
export function expectWarnings(...codes: string[]): void {
  const emitted = new Set<unknown>();
  const spy = vi.spyOn(process, "emitWarning").mockImplementation((warning, options) => {
    emitted.add(options?.code ?? String(warning));
  });
  onTestFinished(() => {
    spy.mockRestore();
    expect([...emitted].sort(), "the codes of the warnings").toEqual(codes.toSorted());
  });
}

/** Collects the current test's warnings, for a test that waits for one or asserts their order or text. */
export function collectWarnings(): { readonly codes: () => string[]; readonly messages: () => string[] } {
  const { mock } = vi.spyOn(process, "emitWarning").mockReturnValue();
  return {
    codes: () => mock.calls.map(([, options]) => String(Object(options).code)),
    messages: () => mock.calls.map(([message]) => String(message)),
  };
}

/** Asserts that the current test causes no warning but these, for a test in which they depend on timing. */
export function allowWarnings(...allowed: string[]): void {
  const { codes } = collectWarnings();
  onTestFinished(() => expect(codes().filter((code) => !allowed.includes(code))).toEqual([]));
}
