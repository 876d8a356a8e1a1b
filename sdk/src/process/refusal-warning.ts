import { isRefusal } from "../errors/classification.js";
import type { QuorateError } from "../errors/quorate-error.js";
import { warn } from "./warning.js";

/**
 * How long attempts must be rejected before a warning, in milliseconds. This gives compaction time to free
 * space.
 */
export const REFUSED_TO_WARN_MS = 2_000;

/**
 * Emits a warning for a recipe that retries indefinitely after permission or quota errors. These need
 * operator action, but the application sees only a stall.
 */
export class RefusalWarning {
  readonly #stalled: string;
  #sinceMs: number | undefined;
  #hasWarned = false;
  #refusal: QuorateError | undefined;

  /** `stalled` names the call and describes what is blocked. */
  constructor(stalled: string) {
    this.#stalled = stalled;
  }

  /** Why the last attempt was refused, if it was. */
  get refusal(): QuorateError | undefined {
    return this.#refusal;
  }

  /**
   * Returns the attempt's result. Warns once if attempts keep being rejected, and again only after a success.
   */
  async of<Result>(attempt: Promise<Result>): Promise<Result> {
    try {
      const result = await attempt;
      this.#note(undefined);
      this.#hasWarned = false;
      return result;
    } catch (error) {
      this.#note(isRefusal(error) ? error : undefined);
      throw error;
    }
  }

  #note(refusal: QuorateError | undefined): void {
    this.#refusal = refusal;
    if (refusal === undefined) {
      this.#sinceMs = undefined;
      return;
    }
    this.#sinceMs ??= performance.now();
    if (this.#hasWarned || performance.now() - this.#sinceMs < REFUSED_TO_WARN_MS) return;
    this.#hasWarned = true;
    warn(refusal.code, `${this.#stalled} until this is fixed: ${refusal.message}`);
  }
}
