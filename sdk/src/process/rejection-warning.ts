import { isDenied } from "../errors/classification.ts";
import type { QuorateError } from "../errors/quorate-error.ts";
import { warn } from "./warning.ts";

/**
 * How long attempts must be rejected before a warning, in milliseconds. This gives compaction time to free
 * space.
 */
export const WARN_AFTER_MS = 2_000;

/**
 * Emits a warning for a recipe that retries indefinitely after permission or quota errors. These need
 * operator action, but the application sees only a stall.
 */
export class RejectionWarning {
  readonly #stalled: string;
  #sinceMs: number | undefined;
  #hasWarned = false;
  #rejection: QuorateError | undefined;

  /** `stalled` names the call and describes what is blocked. */
  constructor(stalled: string) {
    this.#stalled = stalled;
  }

  /** Why the last attempt was rejected, if it was. */
  get rejection(): QuorateError | undefined {
    return this.#rejection;
  }

  /**
   * Returns the attempt's result. Warns once if attempts keep being rejected, and again only after a success.
   */
  async of<Result>(attempt: Promise<Result>): Promise<Result> {
    try {
      const result = await attempt;
      this.#record(undefined);
      this.#hasWarned = false;
      return result;
    } catch (error) {
      this.#record(isDenied(error) ? error : undefined);
      throw error;
    }
  }

  #record(rejection: QuorateError | undefined): void {
    this.#rejection = rejection;
    if (rejection === undefined) {
      this.#sinceMs = undefined;
      return;
    }
    this.#sinceMs ??= performance.now();
    if (this.#hasWarned || performance.now() - this.#sinceMs < WARN_AFTER_MS) return;
    this.#hasWarned = true;
    warn(rejection.code, `${this.#stalled} until this is fixed: ${rejection.message}`);
  }
}
