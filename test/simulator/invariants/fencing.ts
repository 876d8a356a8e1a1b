import type { CommandEffect } from "./command-effect.ts";
import type { OwnershipQueues } from "./ownership-queue.ts";
import { violated } from "./violation.ts";

/**
 * FENCE: a fenced mutation is applied if its token belongs to the lock's owner at that log position.
 * Otherwise it is rejected with FENCED.
 */
export class Fencing {
  readonly #queues: OwnershipQueues;
  #accepted = 0;
  #refused = 0;

  constructor(queues: OwnershipQueues) {
    this.#queues = queues;
  }

  /** Number of fenced mutations that were applied. */
  get accepted(): number {
    return this.#accepted;
  }

  /** Number of fenced mutations that were refused because of their token. */
  get refused(): number {
    return this.#refused;
  }

  /** Checks a command when it is first applied. The lock queues must not include its changes yet. */
  check({ command, result }: CommandEffect, trueMs: number): void {
    const { fence } = command;
    if (fence === undefined) return;
    this.#queues.follow(fence.key, trueMs);
    const owners = this.#queues.tokensOf(fence.key, fence.owner);
    const held = owners.includes(fence.token);
    if (result.kind !== "error") {
      this.#accepted += 1;
      if (!held) this.#wrong("a stale token was accepted", fence, owners);
    } else if (result.code === "FENCED") {
      this.#refused += 1;
      if (held) this.#wrong("the owner's own token was refused", fence, owners);
    }
  }

  #wrong(
    what: string,
    fence: { readonly key: string; readonly token: number },
    owners: readonly number[],
  ): never {
    violated("FENCE", `${fence.key}: ${what}`, { ...fence, owners });
  }
}
