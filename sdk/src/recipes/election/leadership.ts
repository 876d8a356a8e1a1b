import { inCall } from "../../errors/in-call.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { Contender } from "../ownership/contender.ts";
import { Held } from "../ownership/held.ts";
import type { AcquireOptions, WaitListener } from "../ownership/options.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";
import { leadershipCalls } from "./arguments.ts";

/** Options of `campaign`. */
export interface CampaignOptions extends AcquireOptions, WaitListener {}

/**
 * The leadership of an election. Pass it as `fence` with every write that only the leader may make.
 *
 * @example
 * await using leadership = await quorate.campaign("/elections/scheduler", "node-a");
 * await quorate.put("/schedule", "…", { fence: leadership });
 */
export class Leadership extends Held {
  /** @internal */
  static override readonly tracedAs = "leadership";
  readonly #client: RecipeClient;

  private constructor(client: RecipeClient, contender: Contender) {
    super(contender);
    this.#client = client;
  }

  /** Waits to be elected; see `Quorate.campaign`. */
  static async campaign(
    client: RecipeClient,
    key: string,
    name: string,
    options: CampaignOptions,
  ): Promise<Leadership> {
    return new Leadership(
      client,
      await Contender.acquire(client, key, name, options, { hold: "leadership" }),
    );
  }

  /** Announces a new value to observers. Throws Fenced when the leadership was lost. */
  async proclaim(...args: [value: string, options?: CallOptions]): Promise<void> {
    const [announced, options] = leadershipCalls.proclaim(...args);
    await inCall(
      "proclaim",
      this.#client.put(this.path, announced, { ...options, lease: "session", fence: this }),
    );
  }

  /** Gives up the leadership. Resolves when the next candidate can take over. */
  resign(): Promise<void> {
    return super.release();
  }
}
