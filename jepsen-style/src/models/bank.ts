import type { Model } from "./model.ts";
import { modelOf } from "./object.ts";

/** Account balances, by name. An account not listed has a balance of 0. */
export type Balances = readonly (readonly [account: string, balance: number])[];

/** A call on a bank. */
export type BankCall =
  | {
      readonly f: "transfer";
      readonly key: string;
      readonly from: string;
      readonly to: string;
      readonly amount: number;
      /**
       * Whether the money moved; false when the balance was too low, undefined when the outcome is unknown.
       */
      readonly succeeded: boolean | undefined;
    }
  | { readonly f: "read"; readonly key: string; readonly balances: Balances };

function textOf(balances: Balances): string {
  const held = balances.filter(([, balance]) => balance !== 0);
  return JSON.stringify(held.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)));
}

function balancesOf(text: string): Map<string, number> {
  return new Map(JSON.parse(text) as [string, number][]);
}

function show(balances: Balances): string {
  const total = balances.reduce((sum, [, balance]) => sum + balance, 0);
  return `${balances.map(([account, balance]) => `${account}: ${balance}`).join(", ")} (total ${total})`;
}

/**
 * Models one bank per key, with the given initial balances. No account can be overdrawn, and a read returns
 * all balances.
 */
export function bankModel(initial: Balances): Model<BankCall> {
  return modelOf<BankCall>({
    name: "bank",
    behaviour: () => ({
      initial: textOf(initial),
      step: (state, call) => {
        if (call.f === "read") return textOf(call.balances) === state ? state : undefined;
        const balances = balancesOf(state);
        const covered = (balances.get(call.from) ?? 0) >= call.amount;
        if (call.succeeded !== undefined && call.succeeded !== covered) return undefined;
        if (!covered) return state;
        balances.set(call.from, (balances.get(call.from) ?? 0) - call.amount);
        balances.set(call.to, (balances.get(call.to) ?? 0) + call.amount);
        return textOf([...balances]);
      },
    }),
    readsOnly: (call) => call.f === "read" || call.succeeded === false,
    describe: (call) => {
      if (call.f === "read") return `read -> ${show(call.balances)}`;
      const outcome =
        call.succeeded === undefined ? "unknown" : call.succeeded ? "moved" : "insufficient funds";
      return `transfer ${call.amount} from ${call.from} to ${call.to} -> ${outcome}`;
    },
    describeStateAfter: (calls) => show(balancesAfter(initial, calls)),
    mismatch: (before, call) => {
      if (call.f !== "read")
        return call.succeeded
          ? "expected insufficient funds, got moved"
          : "expected moved, got insufficient funds";
      const [expected, got] = [new Map(balancesAfter(initial, before)), new Map(call.balances)];
      const account = [...expected.keys(), ...got.keys()].find(
        (name) => (expected.get(name) ?? 0) !== (got.get(name) ?? 0),
      );
      if (account === undefined) return "expected each account once";
      return `expected ${expected.get(account) ?? 0}, got ${got.get(account) ?? 0} in account ${account}`;
    },
  });
}

function balancesAfter(initial: Balances, calls: readonly BankCall[]): Balances {
  const balances = new Map(initial);
  for (const call of calls) {
    // A transfer with an unknown outcome appears in a linearization only if it succeeded.
    if (call.f === "read" || call.succeeded === false) continue;
    balances.set(call.from, (balances.get(call.from) ?? 0) - call.amount);
    balances.set(call.to, (balances.get(call.to) ?? 0) + call.amount);
  }
  return [...balances];
}
