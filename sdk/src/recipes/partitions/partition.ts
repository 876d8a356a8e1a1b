import { Contender } from "../ownership/contender.ts";
import { Held } from "../ownership/held.ts";
import type { AcquireOptions } from "../ownership/options.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";

/** A partition number and the assignment that granted it. */
interface Assigned {
  readonly id: number;
  readonly epoch: number;
}

/**
 * A partition that this worker owns. Pass it as the `fence` of the function's writes, so that the
 * cluster rejects writes from a former owner that was paused or notified late.
 */
export class Partition extends Held {
  /** The zero-based partition number. */
  readonly id: number;
  /** Revision of the assignment that gave it to this worker. */
  readonly epoch: number;

  private constructor(contender: Contender, { id, epoch }: Assigned) {
    super(contender);
    this.id = id;
    this.epoch = epoch;
  }

  /**
   * Waits until the previous owner has released the partition. `worker` is stored in the key for diagnostics.
   */
  static async acquire(
    client: RecipeClient,
    key: string,
    assigned: Assigned,
    worker: string,
    options: AcquireOptions,
  ): Promise<Partition> {
    return new Partition(
      await Contender.acquire(client, key, worker, options, { hold: "partition" }),
      assigned,
    );
  }

  override toJSON(): Readonly<Record<string, unknown>> {
    const { id, epoch } = this;
    return { id, epoch, ...super.toJSON() };
  }
}
