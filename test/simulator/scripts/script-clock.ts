import { setImmediate as inRealTurn } from "node:timers";
import type { Stage } from "../run/stage.ts";
import type { Process } from "../world/process.ts";

/** Simulated milliseconds after which a script counts as stuck. */
const SCRIPT_MS_MAX = 600_000;
/** Simulated milliseconds for which `until` waits by default, and between its checks. */
const UNTIL_MS = 60_000;
const UNTIL_STEP_MS = 10;

/** An object whose methods run in another process. */
export type Remote<Local> = {
  readonly [Name in keyof Local]: Local[Name] extends (...given: infer Given) => infer Result
    ? (...given: Given) => Promise<Awaited<Result>>
    : Local[Name];
};

/**
 * Lets a script and the world take turns. The script runs outside all simulated processes, and no simulated
 * time passes while it does. The world runs until something has happened that the script waits for.
 */
export class ScriptClock {
  readonly #stage: Stage;
  /** Settle the script's promises. Inside a process, its continuations would count as that process's code. */
  readonly #due: (() => void)[] = [];

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  /** The simulated milliseconds since the start. */
  readonly now = (): number => this.#stage.world.nowMs;

  /** Lets `ms` of simulated time pass. */
  readonly advance = (ms: number): Promise<void> =>
    new Promise((resolve) => this.#stage.world.after(ms, undefined, "script", () => this.#due.push(resolve)));

  /** Lets time pass until the condition holds. Rejects after `withinMs`. */
  readonly until = async (holds: () => unknown, withinMs = UNTIL_MS): Promise<void> => {
    const deadlineMs = this.now() + withinMs;
    while (!(await holds()) || this.now() > deadlineMs) {
      if (this.now() >= deadlineMs) throw new Error(`expected within ${withinMs} ms: ${holds}`);
      await this.advance(Math.min(UNTIL_STEP_MS, deadlineMs - this.now()));
    }
  };

  /** Runs `work` in a process, and settles as it does. */
  runIn<Result>(process: Process, work: () => Result): Promise<Awaited<Result>> {
    return new Promise((resolve, reject) => {
      this.#stage.world.soon(process, "script", async () => {
        try {
          const result = await work();
          this.#due.push(() => resolve(result));
        } catch (error) {
          this.#due.push(() => reject(error));
        }
      });
    });
  }

  /**
   * Lets the script use an object of a process. Its methods run in that process, so they return promises, and
   * its properties are read with that process's clock.
   */
  remote<Local extends object>(process: Process, local: Local): Remote<Local> {
    const { world } = this.#stage;
    // A result with a signal is a handle, such as a lock or a lease.
    const handed = (result: unknown): unknown =>
      result instanceof Object && "signal" in result ? this.remote(process, result) : result;
    return new Proxy(local, {
      get: (_, name) => {
        const outer = world.current;
        world.current = process;
        const member: unknown = Reflect.get(local, name);
        world.current = outer;
        if (outer === process) return typeof member === "function" ? member.bind(local) : member;
        // Whether a lock's signal is aborted depends on the clock too.
        if (member instanceof AbortSignal) return this.remote(process, member);
        if (typeof member !== "function") return member;
        return (...given: unknown[]) => this.runIn(process, () => member.apply(local, given)).then(handed);
      },
    }) as Remote<Local>;
  }

  /** Runs the world until the script has ended. Rejects with its error, or with the first violation. */
  drive(script: Promise<void>): Promise<void> {
    const stage = this.#stage;
    return new Promise((resolve, reject) => {
      let hasEnded = false;
      script.then(resolve, reject).finally(() => {
        hasEnded = true;
      });
      // The world must run directly in a callback of the event loop: in a promise's continuation, it could
      // not run the continuations of a process at the end of each event.
      const turn = (): void => {
        if (hasEnded) return;
        stage.checked(() => stage.world.run(SCRIPT_MS_MAX, () => this.#due.length > 0 || stage.failed));
        if (stage.failed) reject(stage.failure);
        else if (this.#due.length === 0)
          reject(new Error(`the script still waits after ${SCRIPT_MS_MAX} ms`));
        else {
          for (const settle of this.#due.splice(0)) settle();
          inRealTurn(turn);
        }
      };
      inRealTurn(turn);
    });
  }
}
