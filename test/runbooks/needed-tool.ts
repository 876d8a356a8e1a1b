import type { TestContext } from "vitest";

/** Where Debian and its derivatives install libfaketime. */
export const FAKETIME = `/usr/lib/${process.arch === "arm64" ? "aarch64" : "x86_64"}-linux-gnu/faketime/libfaketimeMT.so.1`;

/** Skips a runbook test, with a visible notice, if the tool that injects its fault is missing. */
export function skipUnless(isThere: boolean, { task, skip }: TestContext, missing: string): void {
  if (isThere) return;
  console.log(`not rehearsed, since ${missing}: ${task.name}`);
  skip(missing);
}
