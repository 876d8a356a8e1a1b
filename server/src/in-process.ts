import { pino } from "pino";
import { optionValues } from "./options/option-values.ts";
import { checkTogether } from "./options/server-options.ts";
import { type RunningServer, startServer } from "./server.ts";
import { memoryStorage } from "./storage/memory-storage.ts";

export { jobRecordPath, jobRequestPath, parseJobRecord } from "#common/recipes/job-record";
export { advanceReportedTime } from "./node/advanced-time.ts";

/**
 * Starts an in-process server for testing programs that use Quorate. It installs no signal handlers, prints
 * nothing and never exits the process.
 *
 * `tsdown.config.ts` bundles it for `quorate/testing`, with timers that a test cannot replace.
 *
 * @param given options keyed by flag name; omitted options take their defaults.
 * @param onFatal called with an error that requires the server to stop.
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
    { ...values, backupDir: "", auditLog: "", auditsWithoutUsers: false, unsafeSkipReadIndex: false },
    pino({ level: "silent" }),
    onFatal,
    memoryStorage,
  );
}
