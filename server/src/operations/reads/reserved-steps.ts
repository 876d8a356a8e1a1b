import { bounds } from "../../bounds.ts";
import type { Failure } from "../../node/failure.ts";
import { type RangeResult, resultBytes, type Steps, type TxnResult } from "../../state-machine/index.ts";
import { isProblem, type Problem } from "../errors.ts";
import type { Client } from "../origin.ts";
import type { ReadPace } from "./read-pace.ts";
import { ResponseTooLarge } from "./unpaged-read.ts";

/** An incremental read whose first step reads only a small amount. */
export interface SteppedRead<Found> {
  readonly client: Client;
  /** Maximum number of bytes to read. */
  readonly bytesMax: number;
  readonly canGrow?: boolean;
  /** Starts the read with the given byte limit. May be called again to restart it. */
  readonly begin: (bytesMax: number) => Steps<Found | Problem>;
  readonly done: (outcome: Found | Problem) => void;
}

/**
 * Runs the first step of a read immediately and the rest in later event-loop iterations. An unpaginated read
 * that needs more than one step discards its partial result, waits until `bytesMax` is reserved, and
 * restarts, so that waiting reads hold no data. Before it waits, it is tried with a small limit, so that a
 * small response never waits for the clients of large ones. If `canGrow` is set and `bytesMax` is not enough,
 * the read restarts once more with the node's entire response memory.
 */
export function readInSteps<Found extends RangeResult | TxnResult>(
  pace: Pick<ReadPace, "runLater">,
  { client, bytesMax: firstBytesMax, canGrow = false, begin, done }: SteppedRead<Found>,
): void {
  let bytesMax = firstBytesMax;
  const memory = bytesMax > bounds.responseBytesMax ? client.memory : undefined;
  const reject = (failure: Failure): void => done(failure);
  const later = (read: () => void): void => pace.runLater(read, reject, client);
  const restart = (): void => later(() => advance(begin(bytesMax)));
  const advance = (steps: Steps<Found | Problem>): void => {
    const step = steps.next();
    if (!step.done) {
      if (memory?.isReserved !== false) later(() => advance(steps));
      else if (client.limiter.canReserve(bytesMax)) memory.reserve(bytesMax, restart);
      else readIfSmall(pace, { client, begin, done }, () => memory.reserve(bytesMax, restart));
      return;
    }
    const outcome = step.value;
    if (memory?.isReserved !== true) done(outcome);
    else if (canGrow && outcome instanceof ResponseTooLarge && bytesMax < bounds.largeResponsesBytesMax) {
      bytesMax = bounds.largeResponsesBytesMax;
      memory.release();
      memory.reserve(bytesMax, restart);
    } else {
      // Reserve at most `bytesMax`. Any excess consists of values shared with the state, which take no extra
      // memory.
      memory.reserve(isProblem(outcome) ? 0 : Math.min(resultBytes(outcome), bytesMax), () => done(outcome));
    }
  };
  advance(begin(bytesMax));
}

/** The bytes of a result that count as a paged response: none if it has, or will get, its own reservation. */
export function pagedBytes({ memory }: Client, bytesMax: number, found: RangeResult | TxnResult): number {
  const bytes = resultBytes(found);
  if (memory === undefined || bytesMax <= bounds.responseBytesMax) return bytes;
  return memory.isReserved || bytes > bounds.unreservedBytesMax ? 0 : bytes;
}

/** Completes a read if its result needs no reservation, and otherwise calls `tooLarge`. */
function readIfSmall<Found extends RangeResult | TxnResult>(
  pace: Pick<ReadPace, "runLater">,
  { client, begin, done }: Omit<SteppedRead<Found>, "bytesMax">,
  tooLarge: () => void,
): void {
  const bytesMax = bounds.unreservedBytesMax;
  const end = (outcome: Found | Problem): void => {
    reservation.release();
    if (isProblem(outcome) ? outcome instanceof ResponseTooLarge : resultBytes(outcome) > bytesMax)
      tooLarge();
    else done(outcome);
  };
  const advance = (steps: Steps<Found | Problem>): void => {
    const step = steps.next();
    if (step.done) end(step.value);
    else pace.runLater(() => advance(steps), end, client);
  };
  const reservation = client.limiter.reserveSmall(() =>
    pace.runLater(() => advance(begin(bytesMax)), end, client),
  );
}
