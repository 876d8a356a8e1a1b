import { duration } from "../../errors/duration.js";
import { Fenced } from "../../errors/quorate-error.js";

/** The reason for the loss of a lock that was held for longer than `holdMaxMs`. */
export class HoldExceeded extends Fenced {
  constructor(key: string, holdMaxMs: number) {
    super(
      `${key}: the lock was released because it was held for longer than holdMaxMs, ${duration(holdMaxMs)}`,
    );
  }
}
