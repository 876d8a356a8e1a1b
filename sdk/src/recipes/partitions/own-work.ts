import { AsyncLocalStorage } from "node:async_hooks";

/** Tells whether a call comes from within a worker's work that has not ended: it must not wait for that. */
export class OwnWork {
  readonly #runs = new AsyncLocalStorage<{ hasEnded: boolean }>();

  get isCalling(): boolean {
    return this.#runs.getStore()?.hasEnded === false;
  }

  async run<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    const run = { hasEnded: false };
    try {
      return await this.#runs.run(run, work);
    } finally {
      run.hasEnded = true;
    }
  }
}
