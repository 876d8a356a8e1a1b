import { faultKinds } from "./fault-kinds.ts";
import type { SeedResult } from "./result.ts";
import type { Theme } from "./themes.ts";

/** Minimum average activity per seed for each theme. A theme with less activity is inconclusive. */
const floorsPerSeed: Readonly<Record<"operationsOk" | "elections", number>> = {
  operationsOk: 20,
  // Excludes each cluster's first election. With about twenty seeds, the average is sometimes off by half.
  elections: 1.5,
};

/** Minimum number of a theme's seeds for meaningful averages. */
const THEME_SEEDS_MIN = 20;
/**
 * Number of seeds after which every fault kind must have occurred. Upgrades are selected in one run in
 * twelve, and every other kind in at least one in five.
 */
const FAULT_SEEDS_MIN = 300;
/** Number of seeds after which even the rarest events must have occurred. */
const RAREST_SEEDS_MIN = 1_000;

/** Per-message faults, which are counted separately from the scheduled fault kinds. */
const messageFaults = ["messageLoss", "messageDuplication", "messageReordering", "messageReplay"] as const;

/** Counters of events that are rare or limited to a few runs, but must occur at least once. */
const rareCounts = [
  "watchEventsSynthesized",
  "watchMarks",
  "copiesSeen",
  "nodesUnheard",
  "nodesStalled",
  "framesRead",
  "membersReplaced",
  "leadersRotated",
  "leasesRenewedTogether",
  "ttlsExpired",
  "ttlsEndedWithKeys",
  "ttlsRenewed",
  "changesTimed",
  "lockWaitsFenced",
  "etcdGranted",
  "sharedGranted",
  "instancesRestored",
  "transactions",
  "partitionsTaken",
  "messagesRedelivered",
  "jobsBegun",
  "roundsEnded",
  "idsTaken",
  "proclamations",
  "calmOperations",
  "progressDue",
  "accessAllowed",
  "accessDenied",
  "watchesRevoked",
] as const;

/** Counters that are nonzero in only a few percent of the seeds. */
const rarestCounts = ["leasesRenewedOverdue"] as const;

interface Done {
  seeds: number;
  operationsOk: number;
  elections: number;
}

/** Checks that every theme is active, and that every kind of fault and every rare event occurs. */
export class ThemeFloors {
  readonly #themes = new Map<Theme, Done>();
  readonly #happened = new Map<string, number>();
  #seeds = 0;

  add({ options, counts, faults }: Pick<SeedResult, "options" | "counts" | "faults">): void {
    this.#seeds++;
    const done = this.#themes.get(options.theme) ?? { seeds: 0, operationsOk: 0, elections: 0 };
    this.#themes.set(options.theme, done);
    done.seeds++;
    done.operationsOk += counts.operationsOk ?? 0;
    done.elections += counts.elections ?? 0;
    const rare = [...rareCounts, ...rarestCounts].map((name) => [name, counts[name] ?? 0] as const);
    for (const [kind, count] of [...Object.entries(faults), ...rare]) {
      this.#happened.set(kind, (this.#happened.get(kind) ?? 0) + count);
    }
  }

  /** Returns a message for each kind of event that occurred too rarely. */
  missedFloors(): string[] {
    const lacking: string[] = [];
    for (const [theme, done] of this.#themes) {
      if (done.seeds < THEME_SEEDS_MIN) continue;
      for (const name of ["operationsOk", "elections"] as const) {
        const average = done[name] / done.seeds;
        if (average >= floorsPerSeed[name]) continue;
        lacking.push(
          `only ${average.toFixed(2)} ${name} a seed of the theme ${theme}, at least ${floorsPerSeed[name]} are wanted`,
        );
      }
    }
    if (this.#seeds < FAULT_SEEDS_MIN) return lacking;
    const rarest = this.#seeds < RAREST_SEEDS_MIN ? [] : rarestCounts;
    for (const kind of [...faultKinds, ...messageFaults, ...rareCounts, ...rarest]) {
      if ((this.#happened.get(kind) ?? 0) === 0) lacking.push(`no ${kind} in ${this.#seeds} seeds`);
    }
    return lacking;
  }
}
