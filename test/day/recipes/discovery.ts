import { setTimeout as pause } from "node:timers/promises";
import { PACE_MS, PROGRAMS, type RecipeContext } from "../recipe-context.ts";

/** Maximum milliseconds since a node last confirmed the instance list, in a healthy cluster. */
const SILENT_MAX_MS = 5_000;

export async function discovery({ quorate, name, signal, worked }: RecipeContext): Promise<void> {
  await using _registration = await quorate.register("/services/orders", name);
  await using orders = await quorate.discover("/services/orders");
  while (!signal.aborted) {
    const isCurrent = orders.silentMs < SILENT_MAX_MS && orders.instances.length === PROGRAMS;
    if (isCurrent && orders.pick() !== undefined) worked();
    await pause(PACE_MS);
  }
}
