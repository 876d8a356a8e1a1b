import { bounds } from "../bounds.js";
import { Deadline } from "../process/deadline.js";

/**
 * Overlapping attempts to connect, of which the first with an outcome wins. A client cannot tell a hung node
 * from a busy one, and redialling a busy one adds to its load. So a slow attempt continues while another
 * endpoint is tried.
 *
 * Invariant: at most `racingDialsMax` attempts are under way, each to a different endpoint.
 */
export class DialRace<Outcome> {
  readonly #underWay = new Set<string>();
  #outcome: Outcome | undefined;
  #defect: { readonly thrown: unknown } | undefined;
  #changed = (): void => undefined;

  /** Undefined until an attempt has won. An attempt that succeeds later must close its connection. */
  get outcome(): Outcome | undefined {
    return this.#outcome;
  }

  /**
   * Starts an attempt, unless the endpoint already has one, and resolves when the next endpoint is to be
   * tried: once the attempt has ended or has had `headStartMs`. `attempt` calls `win` if it has an outcome.
   */
  async run(endpoint: string, headStartMs: number, attempt: () => Promise<void>): Promise<void> {
    if (this.#underWay.has(endpoint)) return;
    this.#underWay.add(endpoint);
    void attempt()
      .catch((thrown: unknown) => {
        this.#defect = { thrown };
      })
      .then(() => {
        this.#underWay.delete(endpoint);
        this.#changed();
      });
    const headStart = Number.isFinite(headStartMs)
      ? new Deadline(headStartMs, () => this.#changed())
      : undefined;
    const hasRoom = (): boolean => this.#underWay.size < bounds.racingDialsMax;
    try {
      await this.#until(() => !this.#underWay.has(endpoint) || (headStart?.passed === true && hasRoom()));
    } finally {
      headStart?.cancel();
    }
  }

  /** Ends the race, unless it has ended. */
  win(outcome: Outcome): void {
    this.#outcome ??= outcome;
    this.#changed();
  }

  /** Waits for a pause, or until the race ends. */
  async during(pause: Promise<void>): Promise<void> {
    await Promise.race([pause, this.#until(() => false)]);
  }

  async #until(isDue: () => boolean): Promise<void> {
    for (;;) {
      if (this.#defect !== undefined) throw this.#defect.thrown;
      if (this.#outcome !== undefined || isDue()) return;
      await new Promise<void>((resolve) => {
        this.#changed = resolve;
      });
    }
  }
}
