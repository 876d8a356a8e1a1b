import { duration } from "../../errors/duration.ts";
import { Fenced } from "../../errors/quorate-error.ts";

/** The reason for the loss of a lock that was held for longer than `holdMaxMs`. */
export class HoldExceeded extends Fenced {
  constructor(key: string, holdMaxMs: number) {
    super(
      `${key}: the lock was released because it was held for longer than holdMaxMs, ${duration(holdMaxMs)}`,
    );
  }
}
