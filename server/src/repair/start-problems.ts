import { NEWEST_LEVEL } from "#common/feature-levels";
import { loadIdentity } from "../node/bootstrap/identity.ts";
import { checkLevel } from "../node/members/level-check.ts";
import { alignLog } from "../node/state/log-alignment.ts";
import { optionValues } from "../options/option-values.ts";
import { openDataDirectory } from "../storage/data-directory.ts";
import { CorruptData } from "../storage/errors.ts";
import type { Identity } from "../storage/identity/identity-file.ts";
import { KnownPeers } from "../storage/identity/known-peers.ts";
import { disownedError, replaceAdvice } from "../storage/identity/member-advice.ts";
import { isMarkMistaken } from "../storage/old-data/mistaken-mark.ts";
import type { InspectedLog } from "./log-inspection.ts";
import { entriesAfter } from "./log-tail.ts";
import type { InspectedState } from "./state-inspection.ts";

/** The data read from a directory that is not in use. */
export interface ReadDirectory {
  readonly path: string;
  readonly identity: Identity | undefined;
  readonly log: InspectedLog | undefined;
  readonly state: InspectedState | undefined;
  /** Why the state cannot be read. */
  readonly stateDamage: string | undefined;
}

/**
 * Lists the problems that would prevent a node from starting on a directory, with remedies. It runs the
 * startup checks in the same order, and shares the code of those that write nothing.
 */
export function startProblems(read: ReadDirectory): string[] {
  const { path, identity, log, state, stateDamage } = read;
  const failure = messageOf(() => {
    const directory = openDataDirectory(path);
    // An empty directory accepts any node name.
    const name = identity?.name ?? "n1";
    const options = optionValues((option) => (option === "name" ? { text: name } : undefined));
    loadIdentity(directory, { ...options, auditsWithoutUsers: false, unsafeSkipReadIndex: false });
    new KnownPeers(directory.peersFile);
    if (state !== undefined) checkLevel(state.machine, NEWEST_LEVEL);
    if (
      identity?.standing === "disowned" &&
      !(state && wouldClearMark(directory.logFolder, identity, state))
    ) {
      throw disownedError(path, identity);
    }
  });
  // The message already says what to do.
  if (failure !== undefined) return [failure];
  const damages = [log?.damage, stateDamage].filter((damage) => damage !== undefined);
  if (damages.length === 0 && log !== undefined) {
    const torn = messageOf(() => checkTogether(log, state, identity));
    if (torn !== undefined) damages.push(torn);
  }
  return damages.map(
    (damage) =>
      `${path} is damaged: ${damage}. If a majority of the other members is running, ${replaceAdvice(identity?.name ?? "NAME")}; otherwise, see \`quorate runbook quorum-lost\``,
  );
}

function wouldClearMark(logFolder: string, identity: Identity, { machine }: InspectedState): boolean {
  const { appliedIndex: index, appliedTerm: term } = machine;
  const tail = entriesAfter(logFolder, { index, term });
  const log = {
    entries: (from: number) => tail.slice(from - index - 1),
    lastIndex: () => index + tail.length,
  };
  return isMarkMistaken(identity, log, machine);
}

/** @throws CorruptData if the log, state and identity are each valid but inconsistent with each other. */
function checkTogether(
  { image }: InspectedLog,
  state: InspectedState | undefined,
  identity: Identity | undefined,
): void {
  if (identity?.standing === "formed" && image.owner !== identity.incarnation) {
    throw new CorruptData(
      image.owner === ""
        ? "the log was emptied: it has no owner record"
        : "the log belongs to another data directory",
    );
  }
  const reaching = {
    start: () => image.start,
    lastIndex: () => image.last,
    term: (index: number) => image.entries.term(index),
    announcedInstall: () => image.announced,
    missingUpTo: () => image.missingUpTo,
    // A real start would change the log here, but an inspection must not write.
    cut: () => undefined,
    reset: () => undefined,
  };
  alignLog(reaching, state?.machine ?? { appliedIndex: 0, appliedTerm: 0 });
}

function messageOf(check: () => void): string | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
