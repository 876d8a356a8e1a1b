import { isFinal } from "../../errors/classification.ts";
import { withUnknownOutcome } from "../../errors/error-class.ts";
import { OutcomeUnknown, OwnershipLost, type QuorateError } from "../../errors/quorate-error.ts";
import { runError, storedReason } from "../../errors/thrown-text.ts";
import { onceAborted } from "../../process/abort-listeners.ts";
import { RejectionWarning } from "../../process/rejection-warning.ts";
import { pause, RETRY_PAUSE_MS, retryTemporary } from "../../process/retry.ts";
import type { SessionSource } from "../ownership/recipe-client.ts";
import { DRAIN_MS, type Run } from "../ownership/run.ts";
import { warnOfFailure } from "../ownership/run-failure.ts";
import type { OwnedWork } from "../ownership/run-while-owned.ts";
import { isRetryRequested, type Message, reportedOutcome } from "./message.ts";
import type { ConsumeFailure, ConsumeOptions } from "./options.ts";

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
  readonly sessions: SessionSource;
  /** Waits for a message. For `isShuttingDown`, see `Delivery`. */
  readonly receive: (signal: AbortSignal, isShuttingDown: () => boolean) => Promise<Received>;
}

/** State shared by the concurrent consumers of one `consume` call. */
interface Consuming {
  readonly queue: ConsumedQueue;
  readonly work: OwnedWork<Message, unknown>;
  readonly options: ConsumeOptions;
  readonly stopped: AbortSignal;
  readonly isShuttingDown: () => boolean;
  readonly warning: RejectionWarning;
  /** Whether any consumer has received a message. */
  hasBegun: boolean;
  /** How many more messages the consumers may receive in total. */
  left: number;
}

/** Runs `work` on the messages of a queue; see `MessageQueue.consume`. */
export function consume(
  queue: ConsumedQueue,
  work: OwnedWork<Message, unknown>,
  options: ConsumeOptions,
): Promise<void> {
  const { signal, concurrency = 1, countMax = Number.POSITIVE_INFINITY } = options;
  const running = queue.sessions.work;
  return running.untilStopped(signal, async (stop) => {
    // After such a loss, the writes of `work` would fail for one message after another.
    const forgetLocks = running.onEnclosingLoss((reason) => stop.abort(reason));
    const warning = new RejectionWarning(`queue.consume ${queue.path}: cannot receive messages`);
    const stopped = stop.signal;
    // A lost lock is no shutdown: the message's work may have caused it, for example by hanging.
    const isShuttingDown = (): boolean => stopped.aborted && !(stopped.reason instanceof OwnershipLost);
    const consuming = {
      queue,
      work,
      options,
      stopped,
      isShuttingDown,
      warning,
      hasBegun: false,
      left: countMax,
    };
    const ends = await Promise.allSettled(Array.from({ length: concurrency }, () => runConsumer(consuming)));
    forgetLocks();
    const failed = ends.find((end) => end.status === "rejected");
    if (failed !== undefined) throw consuming.hasBegun ? withUnknownOutcome(failed.reason) : failed.reason;
  });
}

async function runConsumer(consuming: Consuming): Promise<void> {
  const { queue, stopped, isShuttingDown } = consuming;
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
async function processMessage(received: Received, consuming: Consuming): Promise<void> {
  const { queue, work, options, stopped } = consuming;
  const { message } = received;
  const run = queue.sessions.work.begin(message, { signal: stopped, drainMs: options.drainMs ?? DRAIN_MS });
  try {
    const report = await run
      .call((signal) => work(signal, message))
      .then(
        () => reportOfReturn(run, message),
        (error: unknown) => reportOfError(run, received, error, consuming),
      );
    // Without an outcome, or if it could not be reported, release the message for redelivery.
    const release = (): Promise<void> => message[Symbol.asyncDispose]();
    if (report === undefined) await release();
    else await untilReported(retryTemporary(report, message.signal).finally(release), consuming);
  } finally {
    run.finish();
  }
}

/** Sends an outcome. It has no timeout, because the message would be redelivered without it. */
type Report = () => Promise<void>;

function reportOfReturn(run: Run, message: Message): Report | undefined {
  // An acknowledgement could overtake a retry that the work did not await, and delete the message.
  const isDecided = reportedOutcome(message) !== undefined || isRetryRequested(message);
  if (isDecided || run.outcome !== "succeeded") return undefined;
  return () => message.done({ timeoutMs: Number.POSITIVE_INFINITY });
}

function reportOfError(
  run: Run,
  { message, counted }: Received,
  error: unknown,
  { options }: Consuming,
): Report | undefined {
  if (run.outcome !== "failed") return undefined;
  const { retryDelayMs = 1_000, onFailure = warnOfMessage } = options;
  const { path, value, attempt } = message;
  // Work may report an abort with an error of its own, and its message is then returned at once.
  const isInterrupted = run.signal.aborted;
  onFailure({ error, path, value, attempt });
  if (isInterrupted || reportedOutcome(message) !== undefined) return undefined;
  const delayMs = Math.min(RETRY_DELAY_MAX_MS, retryDelayMs * 2 ** (counted - 1));
  return () => message.retry({ delayMs, reason: storedReason(error), timeoutMs: Number.POSITIVE_INFINITY });
}

function warnOfMessage({ error, path }: ConsumeFailure): void {
  warnOfFailure("queue.consume", { error: runError(path, error), key: path });
}

/**
 * Waits for an outcome to be reported. Once the consumer is stopped, the wait is limited to the release
 * timeout, so that a program can shut down during an outage. The report then continues in the background.
 */
function untilReported(report: Promise<void>, { queue, stopped }: Consuming): Promise<void> {
  return new Promise((resolve, reject) => {
    const late = (): QuorateError =>
      new OutcomeUnknown("queue.consume: the outcome is being reported in the background");
    const forget = onceAborted(
      stopped,
      () => void queue.sessions.departures.wait(report, late).catch(reject),
    );
    report.then(resolve, reject).finally(forget);
  });
}
