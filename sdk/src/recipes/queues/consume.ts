import { isFinal } from "../../errors/classification.js";
import { withUnknownOutcome } from "../../errors/error-class.js";
import { OutcomeUnknown, OwnershipLost, type QuorateError } from "../../errors/quorate-error.js";
import { thrownText } from "../../errors/thrown-text.js";
import { abortWith, onceAborted } from "../../process/abort-listeners.js";
import type { Departures } from "../../process/departures.js";
import { lazyAbortController } from "../../process/lazy-abort-controller.js";
import { RejectionWarning } from "../../process/rejection-warning.js";
import { pause, RETRY_PAUSE_MS, retryTemporary } from "../../process/retry.js";
import { isCancellation } from "../ownership/cancellation.js";
import type { WorkSource } from "../ownership/queue-client.js";
import type { OwnedWork } from "../ownership/run-while-owned.js";
import { isRetryRequested, type Message, reportedOutcome } from "./message.js";
import type { ConsumeOptions } from "./options.js";

/** The longest time before a message is delivered again, in milliseconds. */
const RETRY_DELAY_MAX_MS = 3_600_000;

/** A message for a receiver, and the number of its deliveries that count against `attemptsMax`. */
export interface Received {
  readonly message: Message;
  readonly counted: number;
}

/** A queue, as its consumers use it. */
export interface ConsumedQueue {
  readonly path: string;
  readonly sessions: WorkSource;
  /** Waits for a message. For `isShuttingDown`, see `Delivery`. */
  readonly receive: (signal: AbortSignal, isShuttingDown: () => boolean) => Promise<Received>;
}

/** State shared by the concurrent consumers of one `consume` call. */
interface Consuming {
  readonly work: OwnedWork<Message, unknown>;
  readonly stopped: AbortSignal;
  readonly isShuttingDown: () => boolean;
  /** How to handle a message whose work threw. */
  readonly failing: Pick<ConsumeOptions, "retryDelayMs" | "onFailure">;
  readonly departures: Departures;
  readonly warning: RejectionWarning;
  /** Whether any consumer has received a message. */
  hasBegun: boolean;
  /** How many more messages the consumers may receive in total. */
  left: number;
}

/** Runs `handler` on the messages of a queue; see `MessageQueue.consume`. */
export async function consume(
  queue: ConsumedQueue,
  handler: OwnedWork<Message, unknown>,
  { signal, concurrency = 1, countMax = Number.POSITIVE_INFINITY, ...failing }: ConsumeOptions,
): Promise<void> {
  const { closed, departures, work } = queue.sessions;
  const stop = new AbortController();
  const forgetSignal = abortWith(stop, signal === undefined ? [] : [signal]);
  // After such a loss, the writes of `work` would fail for one message after another.
  const forgetLocks = work.onEnclosingLoss((reason) => stop.abort(reason));
  const warning = new RejectionWarning(`queue.consume ${queue.path}: cannot receive messages`);
  // A lost lock is no shutdown: the message's work may have caused it, for example by hanging.
  const isShuttingDown = (): boolean =>
    stop.signal.aborted ? !(stop.signal.reason instanceof OwnershipLost) : closed.aborted;
  const shared = { stopped: stop.signal, isShuttingDown, failing, departures, warning };
  const consuming = { ...shared, work: work.protect(handler), hasBegun: false, left: countMax };
  const consumers = Array.from({ length: concurrency }, () => runConsumer(queue, consuming));
  const ends = await Promise.allSettled(consumers);
  forgetSignal();
  forgetLocks();
  const failed = ends.find((end) => end.status === "rejected");
  if (failed !== undefined) throw consuming.hasBegun ? withUnknownOutcome(failed.reason) : failed.reason;
}

async function runConsumer(queue: ConsumedQueue, consuming: Consuming): Promise<void> {
  const { stopped, isShuttingDown } = consuming;
  while (!stopped.aborted && consuming.left > 0) {
    // Decrement before receiving, so that concurrent consumers do not exceed `countMax`.
    consuming.left -= 1;
    let received: Received | undefined;
    try {
      const receiving = queue.receive(stopped, isShuttingDown);
      received = await consuming.warning.of(receiving);
      consuming.hasBegun = true;
      await processMessage(received, consuming);
    } catch (error) {
      if (stopped.aborted) return;
      if (isFinal(error, !consuming.hasBegun)) throw error;
      await pause(RETRY_PAUSE_MS);
    } finally {
      if (received === undefined || reportedOutcome(received.message) !== "done") consuming.left += 1;
    }
  }
}

/** Processes a message and reports the outcome. */
async function processMessage({ message, counted }: Received, consuming: Consuming): Promise<void> {
  const { work, stopped, isShuttingDown, failing } = consuming;
  const { retryDelayMs = 1_000, onFailure } = failing;
  // Use no timeout, because the message would be redelivered if its outcome were not reported.
  const timeoutMs = Number.POSITIVE_INFINITY;
  const stop = lazyAbortController(() => message.signal.aborted);
  const forget = abortWith(stop, [message.signal, stopped]);
  let report: Promise<void> | undefined;
  try {
    // Do not start work under an aborted signal: it might wait for ever for an `abort` event.
    if (stop.signal.aborted) return;
    try {
      await work(stop.signal, message);
    } catch (error) {
      // The work was aborted and did not fail, so the message is redelivered immediately.
      if (stop.signal.aborted && isCancellation(error, stop.signal)) return;
      const { path, value, attempt } = message;
      // Work may report an abort with an error of its own. Check first, since `onFailure` may stop the consumer.
      const isInterrupted = isShuttingDown();
      onFailure?.({ error, path, value, attempt });
      if (isInterrupted || reportedOutcome(message) !== undefined) return;
      const delayMs = Math.min(RETRY_DELAY_MAX_MS, retryDelayMs * 2 ** (counted - 1));
      report = retryTemporary(
        () => message.retry({ delayMs, reason: thrownText(error), timeoutMs }),
        message.signal,
      );
      return;
    }
    // An acknowledgement could overtake a retry that the work did not await, and delete the message.
    if (reportedOutcome(message) !== undefined || isRetryRequested(message)) return;
    report = retryTemporary(() => message.done({ timeoutMs }), message.signal);
  } finally {
    forget();
    // If the outcome could not be reported, release the message for redelivery.
    const releaseMessage = (): Promise<void> => message[Symbol.asyncDispose]();
    await (report === undefined
      ? releaseMessage()
      : untilReported(report.finally(releaseMessage), consuming));
  }
}

/**
 * Waits for an outcome to be reported. Once the consumer is stopped, the wait is limited to the release
 * timeout, so that a program can shut down during an outage. The report then continues in the background.
 */
function untilReported(report: Promise<void>, { stopped, departures }: Consuming): Promise<void> {
  return new Promise((resolve, reject) => {
    const late = (): QuorateError =>
      new OutcomeUnknown("queue.consume: the outcome is being reported in the background");
    const forget = onceAborted(stopped, () => void departures.wait(report, late).catch(reject));
    report.then(resolve, reject).finally(forget);
  });
}
