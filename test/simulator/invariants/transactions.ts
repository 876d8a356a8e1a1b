import type { Change, Entry } from "../../../server/src/state-machine/index.ts";
import type { ClientEvent } from "../observation.ts";
import { accounts, guards, tagPath } from "../workload/transactions.ts";
import { textOf } from "./entry-text.ts";
import { violated } from "./violation.ts";

type TransactionEvent = Extract<ClientEvent, { kind: "transacted" | "transactionRefused" | "balancesRead" }>;

/**
 * The STM invariant: read-modify-write transactions are serializable and applied once. No account update is
 * lost or partly visible, and write skew never takes both "guard" keys off duty. Each transaction writes a
 * unique tag, which appears exactly once if it committed and never if it was rejected.
 */
export class Transactions {
  readonly #live: ReadonlyMap<string, Entry>;
  readonly #tags = new Set<string>();
  readonly #refused = new Set<string>();

  /** `live` holds the existing keys. */
  constructor(live: ReadonlyMap<string, Entry>) {
    this.#live = live;
  }

  /** Number of applied transactions. */
  get applied(): number {
    return this.#tags.size;
  }

  /** Processes the changes of one revision. */
  changed(changes: readonly Change[]): void {
    const tag = changes.find(({ key }) => key === tagPath)?.entry;
    if (tag === undefined) return;
    const text = textOf(tag) ?? "";
    if (this.#tags.has(text)) violated("STM", `the transaction ${text} was applied twice`);
    if (this.#refused.has(text)) violated("STM", `the transaction ${text}, which was refused, was applied`);
    this.#tags.add(text);
    const balances = accounts.map((path) => Number(this.#text(path) ?? 0));
    const total = balances.reduce((sum, each) => sum + each, 0);
    if (total !== 0) violated("STM", `the accounts hold ${total} after ${text}`, { balances });
    if (guards.every((path) => this.#text(path) === "off")) {
      violated("STM", `both guards are off duty after ${text}`);
    }
  }

  event(event: TransactionEvent): void {
    const { client, kind } = event;
    if (kind === "balancesRead") {
      if (event.total !== 0) violated("STM", `${client} read accounts that hold ${event.total}`);
    } else if (kind === "transactionRefused") {
      this.#refused.add(event.tag);
      if (this.#tags.has(event.tag))
        violated("STM", `${client} was told that ${event.tag} was refused, and it was applied`);
    } else if (!this.#tags.has(event.tag)) {
      violated("STM", `${client} was told of the transaction ${event.tag}, which was not applied`);
    }
  }

  #text(path: string): string | undefined {
    return textOf(this.#live.get(path));
  }
}
