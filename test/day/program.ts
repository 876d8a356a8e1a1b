// A sample application that uses every recipe: node program.ts ENDPOINTS NAME TTL_MS. Exits on SIGTERM.
import { setTimeout as pause } from "node:timers/promises";
import { connect, type Quorate, QuorateError, type QuorateErrorCode } from "#sdk";
import { PACE_MS, type Recipe, type RecipeContext, type Success } from "./recipe-context.ts";
import { followers, requests, services } from "./recipes.ts";

/** Connection timeout in milliseconds, allowing for a busy machine. */
const CONNECT_MAX_MS = 60_000;
/** The errors that are expected during an outage. */
const outages: readonly QuorateErrorCode[] = [
  "NO_QUORUM",
  "UNAVAILABLE",
  "DEADLINE_EXCEEDED",
  "OUTCOME_UNKNOWN",
  "SESSION_EXPIRED",
  "FENCED",
  "OVERLOADED",
  "COMPARE_FAILED",
];

const [endpoints = "", name = "", ttlMs = ""] = process.argv.slice(2);
const end = new AbortController();
process.once("SIGTERM", () => end.abort());
const orphaned = (): void => process.exit(1);
process.once("disconnect", orphaned);

/**
 * Whether an error is expected during an outage. For a SuppressedError from `await using`, both wrapped
 * errors must be.
 */
function isOutage(error: unknown): boolean {
  if (error instanceof Error && "suppressed" in error && "error" in error) {
    return isOutage(error.suppressed) && isOutage(error.error);
  }
  return error instanceof QuorateError && outages.includes(error.code);
}

/** Runs a service that must survive every fault. */
async function serve(context: RecipeContext, recipe: Recipe): Promise<void> {
  await recipe(context);
  if (!end.signal.aborted) throw new Error("it ended by itself");
}

/**
 * Runs a service that cannot start during an outage, and retries the start as a supervisor would. Once
 * started, it must survive every fault.
 */
async function open(context: RecipeContext, recipe: Recipe): Promise<void> {
  for (let hasWorked = false; !end.signal.aborted;) {
    const worked = (success?: Success): void => {
      hasWorked = true;
      context.worked(success);
    };
    try {
      await serve({ ...context, worked }, recipe);
    } catch (error) {
      if (hasWorked || !isOutage(error)) throw error;
    }
  }
}

/** Runs a per-request recipe in a loop. */
async function answer(context: RecipeContext, recipe: Recipe): Promise<void> {
  while (!end.signal.aborted) {
    try {
      await recipe(context);
    } catch (error) {
      if (!isOutage(error)) throw error;
    }
    await pause(PACE_MS);
  }
}

async function run(
  quorate: Quorate,
  how: typeof serve,
  recipes: Readonly<Record<string, Recipe>>,
): Promise<void> {
  const running = Object.entries(recipes).map(async ([recipe, work]) => {
    const worked = (success: Success = {}): unknown => process.send?.({ recipe, part: name, ...success });
    try {
      await how({ quorate, name, signal: end.signal, worked }, work);
    } catch (error) {
      if (!end.signal.aborted) throw new Error(`${recipe}: ${error}`, { cause: error });
    }
  });
  await Promise.all(running);
}

{
  await using quorate = await connect(endpoints, {
    sessionTtlMs: Number(ttlMs),
    connectTimeoutMs: CONNECT_MAX_MS,
  });
  await Promise.all([
    run(quorate, serve, services),
    run(quorate, open, followers),
    run(quorate, answer, requests),
  ]);
}
process.off("disconnect", orphaned);
process.disconnect?.();
