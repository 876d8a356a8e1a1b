/** The results of a trial. Each check prints a line as soon as it finishes. */
export class Checks {
  #faults = 0;

  get hasFaults(): boolean {
    return this.#faults > 0;
  }

  /** Runs a check, which throws on failure and may return details to print. */
  async that(what: string, holds: () => Promise<string | undefined> | string | undefined): Promise<void> {
    const startedMs = performance.now();
    try {
      const more = await holds();
      const tookMs = performance.now() - startedMs;
      console.log(`ok     ${what} (${more ?? `${(tookMs / 1_000).toFixed(1)} s`})`);
    } catch (error) {
      this.#faults += 1;
      console.log(`FAULT  ${what}: ${error instanceof Error ? error.message : error}`);
    }
  }
}

/** @throws Error with the message `otherwise` if `holds` is false. */
export function must(holds: boolean, otherwise: string): void {
  if (!holds) throw new Error(otherwise);
}
