import { pino } from "pino";
import { optionValues } from "./options/option-values.js";
import { checkTogether } from "./options/server-options.js";
import { type RunningServer, startServer } from "./server.js";
import { memoryStorage } from "./storage/memory-storage.js";

export { advanceClock } from "./process/virtual-clock.js";

/**
 * Starts a server inside this process, for the tests of programs that use Quorate. It leaves the process
 * alone: no signal handlers, no output, no exit.
 *
 * `scripts/bundle.mjs` bundles it for `@quorate/testing`, with a clock that can be advanced.
 *
 * @param given options by the names of their flags; the others have their defaults.
 * @param onFatal called with an error after which the server must not go on.
 * @throws ConfigurationError
 */
export async function startInProcess(
  given: Readonly<Record<string, string>>,
  onFatal: (error: unknown) => void,
): Promise<RunningServer> {
  const values = optionValues((name) => {
    const text = given[name];
    return text === undefined ? undefined : { text };
  });
  checkTogether(values);
  return startServer(
    { ...values, unsafeSkipReadIndex: false },
    pino({ level: "silent" }),
    onFatal,
    memoryStorage,
  );
}
