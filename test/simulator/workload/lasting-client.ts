import { connect, type Quorate, type StateChange } from "#sdk";
import { onAbort } from "./abort-signal.ts";
import type { ProbePlan } from "./probe-plan.ts";
import type { Recorder } from "./recorder.ts";

/** The context of a workload that runs for the lifetime of its process, across sessions. */
export interface LastingSurroundings {
  readonly endpoints: readonly string[];
  readonly recorder: Recorder;
  readonly sessionTtlMs: number;
  /** The number of further sessions that the `probes` workload opens. */
  readonly fleetSessions: number;
  /** What is fixed in the plans that the `probes` workload draws. */
  readonly probePlan: Partial<ProbePlan>;
  readonly ending: () => boolean;
}

/** Opens a client that reopens its session after expiry, and reports every session to the observer. */
export async function openLasting({
  endpoints,
  recorder,
  sessionTtlMs,
}: LastingSurroundings): Promise<Quorate | undefined> {
  let quorate: Quorate | undefined;
  const early: StateChange[] = [];
  const tell = (client: Quorate, state: StateChange): void => {
    const { sessionId: session } = client;
    recorder.tell({ kind: "sessionState", session, state });
    if (state !== "connected") return;
    onAbort(client.sessionSignal, () => recorder.tell({ kind: "leaseLost", lease: session }));
  };
  try {
    quorate = await connect(endpoints, {
      sessionTtlMs,
      requestTimeoutMs: 4_000,
      connectTimeoutMs: 4_000,
      reopenSession: true,
      onStateChange: (state) => {
        if (quorate === undefined) early.push(state);
        else tell(quorate, state);
      },
    });
    for (const state of early) tell(quorate, state);
    return quorate;
  } catch (error) {
    recorder.failed("lastingClient", error);
    return undefined;
  }
}

/** Retries `openLasting` until it succeeds; undefined if the run ends first. */
export async function untilOpen(surroundings: LastingSurroundings): Promise<Quorate | undefined> {
  while (!surroundings.ending()) {
    const quorate = await openLasting(surroundings);
    if (quorate !== undefined) return quorate;
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
  return undefined;
}
