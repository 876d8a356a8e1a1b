import type { Operations } from "../../operations/operations.ts";

/** The revision of an empty etcd store. Many etcd clients treat revision 0 as unset. */
const FIRST_REVISION = 1;

/** Raises an empty store to etcd's first revision before any request is served. */
export class FirstRevision {
  readonly #operations: Pick<Operations, "state" | "cluster">;
  #begun: Promise<void> | undefined;
  #hasBegun = false;

  constructor(operations: Pick<Operations, "state" | "cluster">) {
    this.#operations = operations;
  }

  /** Whether the store has reached its first revision. */
  get hasBegun(): boolean {
    this.#hasBegun ||= (this.#operations.state.revision ?? 0) >= FIRST_REVISION;
    return this.#hasBegun;
  }

  /** Resolves once the store has reached its first revision. */
  begin(): Promise<void> {
    this.#begun ??= this.#begin().finally(() => {
      this.#begun = undefined;
    });
    return this.#begun;
  }

  async #begin(): Promise<void> {
    const { state, cluster } = this.#operations;
    if ((await state.linearizableRead(({ revision }) => revision)) < FIRST_REVISION) {
      await cluster.raiseRevision("", FIRST_REVISION);
    }
    this.#hasBegun = true;
  }
}
