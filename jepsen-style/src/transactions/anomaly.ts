import type { Transaction } from "./transaction.ts";

/** Why one transaction of a cycle comes before the next. */
export type Dependency = "ww" | "wr" | "rw" | "realtime";

/** A step of a cycle. */
export interface CycleStep {
  readonly transaction: Transaction;
  /** The type of dependency from this transaction to the next. The last step leads back to the first. */
  readonly dependency: Dependency;
  /** A human-readable reason, with the cycle's transactions named T1, T2 and so on. */
  readonly why: string;
}

/** A transaction that shows an anomaly, and how it does. */
interface Witness {
  readonly transaction: Transaction;
  readonly why: string;
}

/** Names of cycles, after Adya, strongest first. */
export type CycleName = "G0" | "G1c" | "G-single" | "G-nonadjacent" | "G2";

/** A result that an isolation level forbids. */
export type Anomaly =
  | {
      readonly kind: "cycle";
      /** The name has the suffix `-realtime` if the cycle includes a real-time dependency. */
      readonly name: CycleName | `${CycleName}-realtime` | "lost-update";
      readonly cycle: readonly CycleStep[];
    }
  | {
      readonly kind: "pair";
      /** Two reads of a key, neither of which is a prefix of the other. */
      readonly name: "incompatible-order";
      readonly pair: readonly [Witness, Witness];
    }
  | {
      readonly kind: "pair";
      /** An acknowledged append, and the last read of its key, which lacks it. */
      readonly name: "lost-commits";
      readonly pair: readonly [Witness, Witness];
      /** The number of such appends in the history, and of their keys. */
      readonly lost: { readonly appends: number; readonly keys: number };
    }
  | {
      readonly kind: "read";
      readonly name: /** A read of an element appended by a transaction that did not happen. */
        | "G1a"
        /**
         * A read of an intermediate state: an element that was not its transaction's last append to the key.
         */
        | "G1b"
        /** A transaction that contradicts its own reads and appends. */
        | "internal"
        /** A list in which a transaction's appends are not in the order in which it made them. */
        | "reordered-appends"
        /** A list that contains an element twice. */
        | "duplicate-elements"
        /** A read of an element that nobody appended. */
        | "phantom";
      readonly transaction: Transaction;
      /** A human-readable description of the anomaly. */
      readonly why: string;
    };

/** What an anomaly means, in a sentence. */
export function meaningOf(anomaly: Anomaly): string {
  if (anomaly.name !== "lost-commits")
    return MEANINGS[anomaly.name.replace(/-realtime$/, "") as keyof typeof MEANINGS];
  const { appends, keys } = anomaly.lost;
  const lost = `${appends} acknowledged ${appends === 1 ? "append" : "appends"}`;
  return keys === 1 ? `the last read of a key lacks ${lost}` : `the last reads of ${keys} keys lack ${lost}`;
}

const MEANINGS: Readonly<Record<Exclude<Anomaly["name"], `${string}-realtime` | "lost-commits">, string>> = {
  G0: "dirty write: appends of transactions are interleaved",
  G1a: "aborted read: a transaction read a write of an aborted transaction",
  G1b: "intermediate read: a transaction read another transaction's intermediate state",
  G1c: "circular information flow: transactions saw each other's effects",
  "G-single": "read skew: a transaction saw only some of another transaction's effects",
  "G-nonadjacent": "long fork: transactions saw other transactions' effects in different orders",
  "lost-update": "two transactions read the same version of a key, and both changed it",
  "reordered-appends": "a read shows a transaction's appends out of order",
  G2: "write skew: transactions missed each other's effects",
  internal: "a transaction contradicts itself",
  "incompatible-order": "reads of a key disagree about its order",
  "duplicate-elements": "an element was appended twice",
  phantom: "an element was read that no transaction appended",
};
