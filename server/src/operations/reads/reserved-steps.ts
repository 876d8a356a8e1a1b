import { bounds } from "../../bounds.js";
import type { Failure } from "../../node/failure.js";
import { type RangeResult, resultBytes, type Steps, type TxnResult } from "../../state-machine/index.js";
import { isProblem, type Problem } from "../errors.js";
import type { Client } from "../origin.js";
import type { ReadPace } from "./read-pace.js";
import { ResponseTooLarge } from "./whole-read.js";

/** A read in steps, of which the first reads little. */
export interface SteppedRead<Found> {
  readonly client: Client;
  /** The most bytes that it reads. */
  readonly bytesMax: number;
  readonly canGrow?: boolean;
  /** Begins the read with a limit of bytes; may be called several times. */
  readonly begin: (bytesMax: number) => Steps<Found | Problem>;
  readonly done: (outcome: Found | Problem) => void;
}

/**
 * Takes the first step of a read at once, and the others in later turns. An unpaged read that needs more than
 * one step drops what it has, waits until `bytesMax` is reserved, and begins again. So a waiting read holds
 * no data, and a small one never waits for large ones. A read that `canGrow` and needs more than `bytesMax`
 * does the same once more, with all the memory that a node has for responses.
 */
export function readInSteps<Found extends RangeResult | TxnResult>(
  pace: Pick<ReadPace, "makeLater">,
  { client, bytesMax: firstBytesMax, canGrow = false, begin, done }: SteppedRead<Found>,
): void {
  let bytesMax = firstBytesMax;
  const memory = bytesMax > bounds.responseBytesMax ? client.memory : undefined;
  const refuse = (failure: Failure): void => done(failure);
  const later = (read: () => void): void => pace.makeLater(read, refuse, client);
  const restart = (): void => later(() => go(begin(bytesMax)));
  const go = (steps: Steps<Found | Problem>): void => {
    const step = steps.next();
    if (!step.done) {
      if (memory?.isReserved === false) memory.reserve(bytesMax, restart);
      else later(() => go(steps));
      return;
    }
    const outcome = step.value;
    if (memory?.isReserved !== true) done(outcome);
    else if (canGrow && outcome instanceof ResponseTooLarge && bytesMax < bounds.largeResponsesBytesMax) {
      bytesMax = bounds.largeResponsesBytesMax;
      memory.release();
      memory.reserve(bytesMax, restart);
    } else {
      // Any part of a result beyond its limit is shared with the state, and needs no reservation.
      memory.reserve(isProblem(outcome) ? 0 : Math.min(resultBytes(outcome), bytesMax), () => done(outcome));
    }
  };
  go(begin(bytesMax));
}
