import { Contender } from "../ownership/contender.ts";
import { Held } from "../ownership/held.ts";
import type { LockOptions } from "../ownership/options.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";

/**
 * A semaphore permit that this client holds. Pass it as `fence` with every write that only a holder may make.
 * A permit is reserved for each earlier waiter, so no client is overtaken.
 *
 * @example
 * await using permit = await quorate.semaphore("/semaphores/db", 5);
 */
export class Permit extends Held {
  /** @internal */
  static override readonly tracedAs = "permit";
  /** Waits for a permit; see `Quorate.semaphore`. With `onlyIfFree`, rejects with Taken instead. */
  static async acquire(
    client: RecipeClient,
    key: string,
    permits: number,
    options: LockOptions,
    onlyIfFree = false,
  ): Promise<Permit> {
    const mode = { kind: "semaphore", permits, onlyIfFree } as const;
    return new Permit(
      await Contender.acquire(client, key, options.value ?? "", options, { mode, hold: "permit" }),
    );
  }

  /** Releases the permit. Resolves when the next waiter can acquire it. */
  override release(): Promise<void> {
    return super.release();
  }
}
