import { AsyncLocalStorage } from "node:async_hooks";

/** Detects calls made from inside a worker's running work, which must not wait for that work to finish. */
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
