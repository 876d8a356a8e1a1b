import { create } from "@bufbuild/protobuf";
import { type ClusterService, LogLevelResponseSchema } from "#proto";
import { RequestError } from "../../../operations/errors.ts";
import { type LogLevel, logLevels } from "../../../options/server-options.ts";
import type { Method } from "../method.ts";

/** A node's minimum log level. */
export interface LogLevelSetting {
  readonly current: LogLevel;
  change(level: LogLevel): void;
}

/** Returns the node's log level. If the request specifies a level, applies it until the node restarts. */
export function logLevelCall(
  setting: LogLevelSetting | undefined,
): Method<typeof ClusterService.method.logLevel> {
  return async ({ request }) => {
    if (setting === undefined)
      throw new RequestError(
        "INVALID_ARGUMENT",
        "this node's log level cannot be changed, because it does not have its own logger",
      );
    if (request.level !== "") setting.change(levelOf(request.level));
    return create(LogLevelResponseSchema, { level: setting.current });
  };
}

function levelOf(text: string): LogLevel {
  const level = logLevels.find((each) => each === text);
  if (level !== undefined) return level;
  throw new RequestError("INVALID_ARGUMENT", `the log level must be one of ${logLevels.join(", ")}`);
}
