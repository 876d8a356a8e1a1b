import { errorClass } from "../errors/error-class.ts";
import type { Entry } from "./entry.ts";

/** The condition of a conditional put or delete did not hold. */
export class CompareFailed extends errorClass("COMPARE_FAILED") {
  /** The entry as it stood when the condition was checked; undefined when the key did not exist. */
  readonly current: Entry | undefined;
  constructor(message: string, current: Entry | undefined, options?: ErrorOptions) {
    super(message, options);
    this.current = current;
  }
}
