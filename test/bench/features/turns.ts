import type { Outcome } from "../comparison/outcome.ts";
import type { Unsupported } from "../drivers/driver.ts";
import { isSteady } from "../statistics.ts";
import type { FeatureName, Row } from "./rows.ts";

/** The outcome of a system that lacks a feature. Any other reason for an unmeasured row is a failure. */
export const NO_EQUIVALENT: Unsupported = { unmeasured: "no equivalent" };

const WARM_UP_SLICES_MAX = 20;

/** Runs rows on one system, one row at a time. */
export interface Runner<Name extends FeatureName> extends AsyncDisposable {
  /** The program that does the work. */
  readonly client: string;
  /** Prepares a row. Resolves with undefined if the system has no such feature. */
  open(row: Row<Name>): Promise<OpenRow | undefined>;
}

export interface OpenRow {
  /** Repeats the operation for `ms`, at least once, and returns the milliseconds that one takes. */
  measure(ms: number): Promise<number>;
  /** Verifies what is left to verify, and removes the row's data. */
  close?(): Promise<void>;
}

export interface Timing {
  /** The length of the slices that warm each system up until its rate is steady; 0 for no warm-up. */
  readonly warmUpMs: number;
  readonly rounds: number;
  readonly sliceMs: number;
}

interface Entrant {
  readonly client: string;
  readonly warmUpRates: number[];
  readonly runs: number[];
  readonly row?: OpenRow | undefined;
  failure?: string;
}

/**
 * Runs a row on each system in alternating slices, so that a slow period of the machine affects all of them.
 * Returns the milliseconds per operation in each round. A failure discards all rounds of its system.
 */
export async function inTurns<Name extends FeatureName>(
  runners: readonly Runner<Name>[],
  row: Row<Name>,
  { warmUpMs, rounds, sliceMs }: Timing,
): Promise<Outcome<number>[]> {
  const entrants: Entrant[] = [];
  for (const runner of runners) {
    const entrant = { client: runner.client, warmUpRates: [], runs: [] };
    entrants.push(
      await runner.open(row).then(
        (opened) => ({ ...entrant, row: opened }),
        (error: unknown) => ({ ...entrant, failure: String(error) }),
      ),
    );
  }
  const turn = async (step: (row: OpenRow, entrant: Entrant) => unknown, order = entrants): Promise<void> => {
    for (const entrant of order) {
      if (entrant.row === undefined || entrant.failure !== undefined) continue;
      try {
        await step(entrant.row, entrant);
      } catch (error) {
        entrant.failure = String(error);
      }
    }
  };
  for (let slice = 0; warmUpMs > 0 && slice < WARM_UP_SLICES_MAX; slice++) {
    const cold = entrants.filter(({ warmUpRates }) => !isSteady(warmUpRates));
    await turn(
      async (opened, { warmUpRates }) => warmUpRates.push(1 / (await opened.measure(warmUpMs))),
      cold,
    );
  }
  for (let round = 0; round < rounds; round++) {
    // Alternate the order, because a system's background work spills into the next slice.
    const order = round % 2 === 0 ? entrants : entrants.toReversed();
    await turn(async (opened, { runs }) => runs.push(await opened.measure(sliceMs)), order);
  }
  await turn((opened) => opened.close?.());
  return entrants.map(({ client, runs, row: opened, failure }) => {
    if (failure !== undefined) return { unmeasured: failure };
    return opened === undefined ? NO_EQUIVALENT : { client, runs };
  });
}
