import type { Logger } from "pino";
import type { LogLevel } from "../options/server-options.ts";

/**
 * Manages the log level, which can be changed at runtime. Each pino logger has its own level, so all loggers
 * are tracked.
 */
export class LogLevels {
  readonly #loggers = new Set<WeakRef<Logger>>();
  /** The configured log level. */
  readonly #usual: LogLevel;
  #level: LogLevel;

  constructor(usual: LogLevel) {
    this.#usual = usual;
    this.#level = usual;
  }

  get current(): LogLevel {
    return this.#level;
  }

  /** Tracks a new logger by a weak reference. */
  follow(logger: Logger): void {
    for (const each of this.#loggers) if (each.deref() === undefined) this.#loggers.delete(each);
    this.#loggers.add(new WeakRef(logger));
  }

  change(level: LogLevel): void {
    this.#level = level;
    for (const each of this.#loggers) {
      const logger = each.deref();
      if (logger !== undefined) logger.level = level;
    }
  }

  /**
   * Toggles between `debug` and the configured level. Used by the signal handler, since a signal cannot carry
   * a level.
   */
  toggle(): void {
    this.change(this.#level === "debug" && this.#usual !== "debug" ? this.#usual : "debug");
  }
}
