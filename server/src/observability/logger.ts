import { type DestinationStream, type Logger, pino } from "pino";
import { prettyFactory } from "pino-pretty";
import type { LogFormat, LogLevel } from "../options/server-options.ts";
import { idText } from "../raft/index.ts";
import { LogLevels } from "./log-levels.ts";
import type { MemberNames } from "./member-names.ts";

/** How the log is written. */
export interface LoggerOptions {
  readonly level: LogLevel;
  readonly format: LogFormat;
  /** This node's name, in every line. */
  readonly node: string;
}

/**
 * Creates a logger that writes JSON lines or human-readable text to `sink`. Both formats use ISO 8601 times
 * and level names, and identify members by name and ID.
 */
export function createLogger(
  { level, format, node }: LoggerOptions,
  names: MemberNames,
  sink: DestinationStream,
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
