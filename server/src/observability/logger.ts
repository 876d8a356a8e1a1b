import { type DestinationStream, destination, type Logger, pino } from "pino";
import { prettyFactory } from "pino-pretty";
import { bounds } from "../bounds.js";
import type { LogFormat, LogLevel } from "../options/server-options.js";
import { idText } from "../raft/index.js";
import { LogLevels } from "./log-levels.js";
import type { MemberNames } from "./member-names.js";

/** How the log is written. */
export interface LoggerOptions {
  readonly level: LogLevel;
  readonly format: LogFormat;
  /** This node's name, in every line. */
  readonly node: string;
}

/**
 * Writes synchronously, to stderr by default: the last lines before a crash are the ones that matter. What
 * cannot be written, on a full disk for example, is kept until the next line, up to a limit: the node can run
 * without its log.
 */
export function logStream(fd = 2): DestinationStream {
  const stream = destination({ dest: fd, sync: true, maxLength: bounds.logWaitingBytesMax });
  // Without a listener, an error here would end the process.
  stream.on("error", () => undefined);
  return stream;
}

/**
 * A log on stderr. As JSON lines, or as text for people; both have the time in ISO 8601, the level by name,
 * and members by name and id.
 */
export function createLogger(
  { level, format, node }: LoggerOptions,
  names: MemberNames,
  sink: DestinationStream = logStream(),
  levels: LogLevels = new LogLevels(level),
): Logger {
  const member = (id: unknown): unknown => (typeof id === "number" ? names.label(id) : id);
  const hex = (id: unknown): unknown => (typeof id === "number" ? idText(id) : id);
  const logger = pino(
    {
      level,
      onChild: (child) => levels.follow(child),
      base: { node },
      // The text format omits the term, because messages name it where it matters.
      mixin: () => (format === "json" && names.term() > 0 ? { term: names.term() } : {}),
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      serializers: { peer: member, from: member, memberId: hex, clusterId: hex },
    },
    format === "json" ? sink : asText(sink),
  );
  levels.follow(logger);
  return logger;
}

function asText(sink: DestinationStream): DestinationStream {
  const format = prettyFactory({
    colorize: process.stderr.isTTY === true && process.env.NO_COLOR === undefined,
    singleLine: true,
    translateTime: false,
    ignore: "node",
    messageFormat: "{node}: {msg}",
  });
  return { write: (line) => sink.write(format(line)) };
}
