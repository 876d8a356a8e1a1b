import { RejectionWarning } from "../../process/rejection-warning.ts";
import type { AcquireOptions, RunLockedOptions } from "../ownership/options.ts";
import type { SessionClient, SessionSource } from "../ownership/recipe-client.ts";
import { type OwnedWork, runWhileOwned } from "../ownership/run-while-owned.ts";
import { Lock } from "./lock.ts";

/** Runs `work` whenever the client holds the lock; see `Quorate.runWhileLocked`. */
export function runWhileLocked<Result>(
  sessions: SessionSource,
  key: string,
  work: OwnedWork<Lock, Result>,
  { value, ...options }: RunLockedOptions,
): Promise<Result | undefined> {
  const warning = new RejectionWarning(`runWhileLocked ${key}: cannot acquire the lock`);
  const lock = (client: SessionClient, waiting: AcquireOptions): Promise<Lock> =>
    warning.of(Lock.acquire(client, key, { ...waiting, value }, { hold: "leadership" }));
  return runWhileOwned(sessions, "runWhileLocked", lock, sessions.work.protect(work), options);
}
