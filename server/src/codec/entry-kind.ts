import { LogEntryKind } from "#proto";
import type { LogEntry } from "../raft/index.ts";

/** Converts a log entry kind to its wire form. */
export function entryKindToWire(kind: LogEntry["kind"]): LogEntryKind {
  switch (kind) {
    case "noop":
      return LogEntryKind.NOOP;
    case "commands":
      return LogEntryKind.COMMANDS;
    case "configuration":
      return LogEntryKind.CONFIGURATION;
  }
}

/**
 * Converts a log entry kind from its wire form.
 * @throws Error if the kind is unknown, so that an entry from a newer version is never misinterpreted.
 */
export function entryKindFromWire(kind: LogEntryKind): LogEntry["kind"] {
  switch (kind) {
    case LogEntryKind.NOOP:
      return "noop";
    case LogEntryKind.COMMANDS:
      return "commands";
    case LogEntryKind.CONFIGURATION:
      return "configuration";
    default:
      throw new Error(`a log entry of unknown kind ${String(kind)}`);
  }
}
