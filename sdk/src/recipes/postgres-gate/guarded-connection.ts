import { propertyOf } from "../../errors/property.ts";
import { InvalidArgument } from "../../errors/quorate-error.ts";
import { immediately } from "../../process/immediate.ts";
import type { SqlClient } from "./sql-connection.ts";
import { transactionControlIn } from "./transaction-control.ts";

/**
 * The work's view of the gate's connection.
 *
 * Invariant: it passes no statement on once `ended` is aborted, and none that would end the transaction.
 */
export class GuardedConnection<Client extends SqlClient> {
  /** What the work receives in place of the connection. */
  readonly handle: Client;
  readonly #client: Client;
  readonly #ended: AbortController;
  /** Resolves when the last statement has finished. A connection runs its statements in order. */
  #last: Promise<unknown> | undefined;

  /** A misuse aborts `ended`, so that the transaction fails even if the work ignores the error. */
  constructor(client: Client, ended: AbortController) {
    this.#client = client;
    this.#ended = ended;
    this.handle = new Proxy(client, {
      get: (_, name) => {
        const value: unknown = Reflect.get(client, name);
        if (typeof value !== "function" || name === "constructor") return value;
        if (name === "query") return (...given: unknown[]) => this.#query(given);
        if (name !== "release" && name !== "end") return value.bind(client);
        return () => this.#reject(`call ${name}()`);
      },
    });
  }

  /** Waits for the statements that the work did not await, and for those that directly follow them. */
  async finished(): Promise<void> {
    while (this.#last !== undefined) {
      const last = this.#last;
      this.#last = undefined;
      await last;
      await new Promise((resolve) => immediately(resolve));
    }
  }

  /** Accepts the forms of pg's `query`: a text, a configuration or a cursor, with or without a callback. */
  #query(given: readonly unknown[]): unknown {
    const [statement] = given;
    const callback = given.at(-1);
    const text = propertyOf(propertyOf(statement, "cursor") ?? statement, "text") ?? statement;
    const command = typeof text === "string" ? transactionControlIn(text) : undefined;
    if (command !== undefined) this.#reject(`run ${command} (use a SAVEPOINT for a nested transaction)`);
    const { aborted, reason } = this.#ended.signal;
    if (aborted) {
      if (typeof callback === "function") return queueMicrotask(() => callback(reason));
      if (propertyOf(statement, "submit") !== undefined) throw reason;
      return Promise.reject(reason);
    }
    const send = (...all: unknown[]): unknown => Reflect.apply(this.#client.query, this.#client, all);
    if (typeof callback !== "function") {
      const result = send(...given);
      this.#last = Promise.allSettled([result]);
      return result;
    }
    let finish = (): void => undefined;
    const finished = new Promise<void>((resolve) => {
      finish = resolve;
    });
    const result = send(...given.slice(0, -1), (...results: unknown[]) => {
      finish();
      callback(...results);
    });
    this.#last = finished;
    return result;
  }

  #reject(action: string): void {
    const message = `fenceGate.transaction: the gate controls the transaction, so the work must not ${action}`;
    this.#ended.abort(new InvalidArgument(message));
  }
}
