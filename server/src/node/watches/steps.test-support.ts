import { expect } from "vitest";

/** Far more turns than any test needs. */
const TURNS_MAX = 100_000;

/** Runs the event loop one turn at a time, and stops at the first turn after which the condition holds. */
export async function stepUntil(holds: () => boolean): Promise<void> {
  for (let turn = 0; turn < TURNS_MAX && !holds(); turn++) await new Promise(setImmediate);
  expect(holds(), String(holds)).toBe(true);
}
