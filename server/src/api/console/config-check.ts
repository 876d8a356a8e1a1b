import { once } from "node:events";
import { Worker } from "node:worker_threads";
import { programFile } from "#common/package-files";
import { RequestError } from "../../operations/errors.ts";

/** Time limit (milliseconds) and heap limit (megabytes) for one validation. */
const CHECK_MS_MAX = 10_000;
const HEAP_MB_MAX = 128;
/** Maximum number of concurrent validations. Each uses its own thread. */
const RUNNING_MAX = 2;

/** What to validate. */
export interface ConfigCheck {
  /** The text of a JSON Schema; undefined for none. */
  readonly schema: string | undefined;
  readonly documents: Readonly<Record<string, unknown>>;
  /** The earlier document `flags`, if the change replaces it. */
  readonly replacedFlags: unknown;
}

let running = 0;

/**
 * Returns the violations of a configuration. Validation runs in a thread, because a user's schema can take
 * any time: it may contain a regular expression that backtracks. The page cannot run it, because its content
 * security policy forbids the code that the validator generates.
 *
 * @throws RequestError if the validation does not finish.
 */
export async function checkConfig(check: ConfigCheck): Promise<readonly string[]> {
  if (check.schema === undefined && check.replacedFlags === undefined) return [];
  if (running >= RUNNING_MAX) {
    throw new RequestError("OVERLOADED", "this node is validating other configurations: try again");
  }
  const worker = new Worker(programFile("server/config-check-worker"), {
    workerData: check,
    execArgv: [],
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MB_MAX },
  });
  running += 1;
  // Without this listener, an error after the timeout would crash the process.
  worker.on("error", () => undefined).unref();
  try {
    const [problems] = await once(worker, "message", { signal: AbortSignal.timeout(CHECK_MS_MAX) });
    return problems;
  } catch (thrown) {
    const { code } = Object(thrown);
    if (code !== "ABORT_ERR" && code !== "ERR_WORKER_OUT_OF_MEMORY") throw thrown;
    throw new RequestError(
      "TOO_LARGE",
      `validation did not finish within ${CHECK_MS_MAX / 1_000} s and ${HEAP_MB_MAX} MB: simplify the schema, or publish with \`quorate config set\``,
    );
  } finally {
    await worker.terminate();
    running -= 1;
  }
}
