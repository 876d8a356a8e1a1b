import type { Ownership, Quorate } from "#sdk";
import { fenceVariables } from "../../arguments/job-fence.ts";
import { withClient } from "../../client/client.ts";
import type { CommandContext } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { type ExitCode, exitCode } from "../../errors/exit-code.ts";
import { valueLine } from "../../output/entry.ts";
import { hasTerminal, requireProcessGroups } from "../../programs/platform.ts";
import {
  type Interruption,
  interruptedBefore,
  listenForInterruption,
  untilAborted,
} from "../../signals/interruption.ts";
import type { Terminal } from "../../terminal.ts";
import { EarlyStop } from "./early-stop.ts";
import { type HeldCommand, type HeldOutcome, runHeldCommand } from "./held-command.ts";
import type { HoldTimes } from "./hold-options.ts";

/** An acquired lock, permit or leadership. */
export interface Held extends Ownership {
  /** What fences a write, if that has another key than the user named. */
  readonly fence?: Ownership;
  /** Aborted when ownership may have been lost. */
  readonly signal: AbortSignal;
  /**
   * Aborted when another client requests the release. The abort reason identifies that client and its reason.
   */
  readonly releaseRequested: AbortSignal;
  /** Releases the lock or permit, or resigns the leadership. */
  giveUp(): Promise<void>;
}

/** The signal that cancels a wait, and the callback for when waiting starts. */
export interface Queueing {
  readonly signal: AbortSignal;
  readonly onWait: () => void;
}

/** Describes what to acquire, and the command to run while holding it. */
export interface HoldRequest {
  /** The noun used in messages: "lock", "permit" or "leadership". */
  readonly noun: string;
  /** The environment variable that passes the key to the command. */
  readonly keyVariable: string;
  /**
   * Waits for ownership, and rejects if the signal aborts first. `onWait` is called if another client is the
   * holder.
   */
  acquire(client: Quorate, queueing: Queueing): Promise<Held>;
  /** The command to run while holding; undefined to hold until Ctrl-C. */
  readonly command: HeldCommand["command"] | undefined;
  /** Checks whether another process has already done the work, in which case the command is skipped. */
  isDone?(client: Quorate): Promise<boolean>;
  /** Called after the command exits with 0 without having been asked to end, before ownership is released. */
  succeeded?(client: Quorate, held: Ownership): Promise<void>;
}

type TimedRequest = HoldRequest & HoldTimes;

const released: HeldOutcome = { exitCode: exitCode.ok, loss: undefined };

/**
 * Acquires ownership, runs the command (or waits for Ctrl-C if there is none), and releases ownership.
 * `quorate` then exits with the command's exit code.
 *
 * @throws CommandFailure if acquisition times out or is interrupted, or ownership is lost.
 */
export async function holdWhileRunning(
  context: CommandContext,
  times: HoldTimes,
  request: HoldRequest,
): Promise<void> {
  if (request.command !== undefined) requireProcessGroups();
  await withClient(context, { session: "lasting", sessionTtlMs: times.sessionTtlMs }, async (client) => {
    if ((await request.isDone?.(client)) === true) return;
    context.exitWith(await acquireAndRun(client, { ...request, ...times }, context));
  });
}

async function acquireAndRun(
  client: Quorate,
  request: TimedRequest,
  context: CommandContext,
): Promise<ExitCode> {
  // Listen until the end: a signal must never kill this process between acquiring and releasing.
  const interruption = listenForInterruption();
  try {
    const held = await acquire(client, request, interruption, context.options.timeoutMs);
    reportReleaseRequest(held, request, context.terminal);
    const isDone = (await request.isDone?.(client)) === true;
    const { exitCode: code, loss } = isDone
      ? released
      : await whileHeld(client, held, request, context, interruption);
    if (loss !== undefined) {
      throw new CommandFailure(
        exitCode.ownershipLost,
        `${held.key}: the ${request.noun} may have been lost, so the work under it was stopped; fenced writes under token ${held.token} are rejected (${loss.message})`,
      );
    }
    if (!isDone && code === exitCode.ok && request.succeeded !== undefined) {
      // A command that was asked to end may exit with 0 without having done its work.
      if (interruption.by !== undefined)
        throw interruptedBefore("the command had finished, so no success is recorded", interruption.by);
      await request.succeeded(client, held);
    }
    // Ignore a failed release: the work is done, and ownership ends when the session closes or expires.
    await held.giveUp().catch(() => undefined);
    return code;
  } finally {
    interruption.stop();
  }
}

/**
 * Prints a notice when a release is requested. Only the user can decide whether the command may be stopped
 * early.
 */
function reportReleaseRequest(
  { releaseRequested }: Held,
  { command }: HoldRequest,
  terminal: Terminal,
): void {
  const reportRequest = (): void => {
    const { reason } = releaseRequested;
    const until = command === undefined ? "Ctrl-C releases it" : "it is released when the command ends";
    const request = reason instanceof Error ? reason.message : String(reason);
    terminal.error(`quorate: ${valueLine(Buffer.from(request))} (${until})`);
  };
  if (releaseRequested.aborted) reportRequest();
  else releaseRequested.addEventListener("abort", reportRequest, { once: true });
}

/** `responseTimeoutMs` is the time allowed for acquiring a free lock, however short `--wait` is. */
export async function acquire<Acquired extends { giveUp(): Promise<unknown> }>(
  client: Quorate,
  request: Pick<TimedRequest, "noun" | "waitMs"> & {
    acquire(client: Quorate, queueing: Queueing): Promise<Acquired>;
  },
  interruption: Interruption,
  responseTimeoutMs: number,
): Promise<Acquired> {
  const { waitMs = Number.POSITIVE_INFINITY } = request;
  const waited = new AbortController();
  const since = performance.now();
  const giveUpAfter = (ms: number): NodeJS.Timeout | undefined =>
    ms === Number.POSITIVE_INFINITY ? undefined : setTimeout(() => waited.abort(), ms);
  let timer = giveUpAfter(Math.max(waitMs, responseTimeoutMs));
  let isTaken = false;
  const onWait = (): void => {
    isTaken = true;
    clearTimeout(timer);
    timer = giveUpAfter(Math.max(0, waitMs - (performance.now() - since)));
  };
  try {
    const signal = AbortSignal.any([interruption.signal, waited.signal]);
    const held = await request.acquire(client, { signal, onWait });
    if (interruption.by === undefined) return held;
    await held.giveUp().catch(() => undefined);
    throw interruptedBefore(`the ${request.noun} was held`, interruption.by);
  } catch (error) {
    if (interruption.by !== undefined)
      throw interruptedBefore(`the ${request.noun} was held`, interruption.by);
    if (!waited.signal.aborted) throw error;
    if (isTaken && client.state === "connected") {
      throw new CommandFailure(exitCode.failed, `the ${request.noun} was not free within --wait`, {
        cause: error,
      });
    }
    throw new CommandFailure(exitCode.unavailable, "the cluster could not be reached within --wait", {
      cause: error,
    });
  } finally {
    clearTimeout(timer);
  }
}

async function whileHeld(
  client: Quorate,
  held: Held,
  request: TimedRequest,
  context: CommandContext,
  interruption: Interruption,
): Promise<HeldOutcome> {
  const { command, keyVariable } = request;
  if (command === undefined) return untilReleased(client, held, request, context, interruption);
  if (interruption.by !== undefined) throw interruptedBefore("the command started", interruption.by);
  return runHeldCommand({
    command,
    env: { [keyVariable]: held.key, ...fenceVariables(held.fence ?? held) },
    client,
    ownership: held.signal,
    times: request,
    attachment: { kind: "foreground", onTerminal: hasTerminal() },
  });
}

/**
 * Prints the token, and waits for Ctrl-C. Also stops waiting if stdout is closed, since the token can then no
 * longer be read. In an outage it ends as early as a command would, so that the caller can stop its work.
 */
async function untilReleased(
  client: Quorate,
  { key, token, signal }: Held,
  { silenceMs }: HoldTimes,
  { output, terminal }: CommandContext,
  interruption: Interruption,
): Promise<HeldOutcome> {
  output.document({ key, token }, () => `${token}\n`);
  const early = new EarlyStop(client, silenceMs);
  const lost = AbortSignal.any([signal, early.signal]);
  await untilAborted(lost, interruption.signal, terminal.closed);
  early.end();
  return interruption.by === undefined ? { ...released, loss: lost.reason } : released;
}
