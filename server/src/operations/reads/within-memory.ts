import { bounds } from "../../bounds.ts";
import { isProblem, type Problem } from "../errors.ts";
import type { Reservation } from "../limits/response-memory.ts";
import type { Client } from "../origin.ts";
import type { ReadPace } from "./read-pace.ts";

/**
 * Returns the function that ends a read. If the node has no memory for the response, it drops the result, and
 * calls `again` as a paced read once that much is reserved. Reading first lets small responses pass, whose
 * size no request tells. A read in an HTTP/1 pipeline waits in the same way for the responses ahead of it.
 * `done` must respond synchronously.
 */
export function endWithinMemory<Found extends { readonly kind: string }>(
  pace: Pick<ReadPace, "run">,
  client: Client,
  bytesOf: (found: Found) => number,
  again: () => void,
  done: (outcome: Found | Problem) => void,
): (outcome: Found | Problem) => void {
  let reservation: Reservation | undefined;
  let reservedBytes = 0;
  const resume = (): void => pace.run(again, end, client);
  const end = (outcome: Found | Problem): void => {
    const bytes = isProblem(outcome) ? 0 : bytesOf(outcome);
    // The reservation is exchanged for one of the real size. A result may have grown a little meanwhile.
    reservation?.release();
    if (bytes > bounds.unreadSmallBytes && client.keepUntilSent !== undefined) {
      const { limiter, address, memory } = client;
      if (memory?.pipeline?.isQueued === true) {
        memory.pipeline.whenFirst(resume);
        return;
      }
      if (bytes > 2 * reservedBytes && !limiter.hasMemory(address, bytes)) {
        reservedBytes = bytes;
        reservation = limiter.awaitMemory(address, bytes, resume, () => client.isGone);
        return;
      }
      client.keepUntilSent(limiter.takeMemory(address, bytes));
    }
    done(outcome);
  };
  return end;
}
