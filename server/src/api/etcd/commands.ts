import { formatOf } from "../../codec/command-format.js";
import type { Node } from "../../node/node.js";
import { sessionless } from "../../node/requests/proposals.js";
import { isProblem, outcomeOf, type Problem } from "../../operations/errors.js";
import { freshly } from "../../operations/fresh-state.js";
import type { Client } from "../../operations/origin.js";
import { understood } from "../../operations/understanding.js";
import type { CommandBody, DoneResult } from "../../state-machine/index.js";

type CommandNode = Pick<Node, "machine" | "memberList" | "read" | "submit">;

/** An empty store of etcd is at this revision, and many of its clients take 0 for none. */
const FIRST_REVISION = 1;

/** What etcd's API asks of the store itself, which Quorate's own clients need not ask. */
export class StoreCommands {
  readonly #node: CommandNode;
  #begun: Promise<void> | undefined;
  #hasBegun = false;

  constructor(node: CommandNode) {
    this.#node = node;
  }

  /** Compacts history, and returns the store's revision. */
  async compact(revision: number, { user }: Client): Promise<number> {
    return (await this.#submit({ kind: "compact", revision }, user)).revision;
  }

  /** Whether the store has a revision. */
  get hasBegun(): boolean {
    const { machine } = this.#node;
    this.#hasBegun ||= machine.isWhole && machine.revision >= FIRST_REVISION;
    return this.#hasBegun;
  }

  /** Resolves once the store has a revision, which it has for good. */
  begin(): Promise<void> {
    this.#begun ??= this.#begin().finally(() => {
      this.#begun = undefined;
    });
    return this.#begun;
  }

  async #begin(): Promise<void> {
    if ((await freshly(this.#node, () => this.#node.machine.revision)) < FIRST_REVISION) {
      const raise = { kind: "raise", revision: FIRST_REVISION } as const;
      await understood(this.#node, formatOf(raise), "revisions that are raised");
      await this.#submit(raise, "");
    }
    this.#hasBegun = true;
  }

  #submit(body: CommandBody, user: string): Promise<DoneResult> {
    return outcomeOf<DoneResult>((done) =>
      this.#node.submit(sessionless(body, undefined, user), (outcome) => {
        if (isProblem(outcome) || outcome.kind === "done") done(outcome as DoneResult | Problem);
        else throw new Error(`a command returned ${outcome.kind}`);
      }),
    );
  }
}
