import { RejectionWarning } from "../../process/rejection-warning.ts";
import type { AcquireOptions, RunOptions } from "../ownership/options.ts";
import type { SessionClient, SessionSource } from "../ownership/recipe-client.ts";
import { type OwnedWork, runWhileOwned } from "../ownership/run-while-owned.ts";
import { Leadership } from "./leadership.ts";

/** Runs `work` whenever the candidate `name` leads; see `Quorate.runWhileLeading`. */
export function runWhileLeading<Result>(
  sessions: SessionSource,
  key: string,
  name: string,
  work: OwnedWork<Leadership, Result>,
  options: RunOptions,
): Promise<Result | undefined> {
  const warning = new RejectionWarning(`runWhileLeading ${key}: cannot campaign`);
  const lead = (client: SessionClient, waiting: AcquireOptions): Promise<Leadership> =>
    warning.of(Leadership.campaign(client, key, name, waiting));
  return runWhileOwned(sessions, "runWhileLeading", lead, sessions.work.protect(work), options);
}
