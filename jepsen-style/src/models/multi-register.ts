import type { Model } from "./model.ts";
import { modelOf } from "./object.ts";
import { REGISTER_INITIAL } from "./register.ts";
import { numberAt, replaceAt, symbol, Vocabulary } from "./vocabulary.ts";

/** A read or a write of one register within a transaction; a read contains the value that it returned. */
export interface Access {
  readonly f: "read" | "write";
  readonly register: string;
  readonly value: string;
}

/** A transaction on several registers: its accesses happen in order and atomically. */
export interface MultiRegisterCall {
  readonly f: "txn";
  readonly key: string;
  readonly accesses: readonly Access[];
}

/** A single symbol for all values that no transaction read, since they cannot be told apart. */
const UNREAD = 0;

/**
 * Models a group of registers accessed by transactions. `first` gives initial values by name; the default is
 * {@link REGISTER_INITIAL}.
 */
export function multiRegisterModelFrom(first: ReadonlyMap<string, string>): Model<MultiRegisterCall> {
  const initialOf = (register: string): string => first.get(register) ?? REGISTER_INITIAL;
  return modelOf<MultiRegisterCall>({
    name: "multi-register",
    // The state is a string with one symbol per register, encoding that register's value.
    behaviour: (calls) => {
      const registers = new Vocabulary();
      const nameOf = ({ register, value }: Access): string => `${registers.numberOf(register)} ${value}`;
      const values = new Map<string, number>();
      for (const access of calls.flatMap(({ accesses }) => accesses)) {
        const name = nameOf(access);
        if (access.f === "read" && !values.has(name)) values.set(name, UNREAD + 1 + values.size);
      }
      const numberOf = (access: Access): number => values.get(nameOf(access)) ?? UNREAD;
      const initialNumber = (register: string): number =>
        numberOf({ f: "read", register, value: initialOf(register) });
      const initial = Array.from({ length: registers.size }, (_, number) =>
        symbol(initialNumber(registers.textOf(number))),
      );
      return {
        initial: initial.join(""),
        step: (before, { accesses }) => {
          let state = before;
          for (const access of accesses) {
            const place = registers.numberOf(access.register) * Vocabulary.SYMBOL_LENGTH;
            if (access.f === "write") state = replaceAt(state, place, numberOf(access));
            else if (numberAt(state, place) !== numberOf(access)) return undefined;
          }
          return state;
        },
      };
    },
    readsOnly: ({ accesses }) => accesses.every(({ f }) => f === "read"),
    describe: ({ accesses }) =>
      accesses
        .map(({ f, register, value }) => `${f} ${register} ${f === "read" ? "-> " : ""}${value}`)
        .join("; "),
    describeStateAfter: (calls) => {
      const values = new Map<string, string>();
      for (const { f, register, value } of calls.flatMap(({ accesses }) => accesses)) {
        if (f === "write") values.set(register, value);
        else if (!values.has(register)) values.set(register, initialOf(register));
      }
      return (
        [...values].map(([register, value]) => `${register}: ${value}`).join(", ") || "the initial state"
      );
    },
    mismatch: (before, call) => {
      const values = new Map<string, string>();
      for (const { f, register, value } of [...before, call].flatMap(({ accesses }) => accesses)) {
        const held = values.get(register) ?? initialOf(register);
        if (f === "write") values.set(register, value);
        else if (value !== held) return `expected ${held}, got ${value} in register ${register}`;
      }
      return "expected other values";
    },
    observes: ({ accesses }) => accesses.some(({ f }) => f === "read"),
    parts: {
      of: ({ accesses }) => accesses.map(({ register }) => register),
      without: (call, left) => {
        const accesses = call.accesses.filter(({ register }) => !left.has(register));
        return accesses.length === 0 ? undefined : { ...call, accesses };
      },
    },
  });
}

/** Registers that all start at {@link REGISTER_INITIAL}. */
export const multiRegisterModel = multiRegisterModelFrom(new Map());
