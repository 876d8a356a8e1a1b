import type { Random } from "../../simulator/world/random.ts";
import type { Call, HistoryShape } from "./generated-history.ts";
import type { ObjectKind } from "./objects.ts";

/** A history to benchmark, and its expected verdict. */
export interface Measured extends Pick<ObjectKind, "model" | "initial"> {
  readonly title: string;
  readonly verdict: "ok" | "illegal";
  /** Creates a generator with fresh state. */
  readonly shape: () => HistoryShape;
}

/** A value that is never written, used as the result of an invalid read. */
const NEVER = -1;

/** Reads and writes of registers, each checked independently. */
function registers(
  operations: number,
  keys: number,
  clients: number,
  distinctValues = operations,
): HistoryShape {
  const values = new Map<string, number>();
  const write = (key: string, value: number): number => {
    values.set(key, value);
    return value;
  };
  const next = (random: Random, number: number): Call => {
    const key = String(random.integer(1, keys));
    const value = number % distinctValues;
    return random.chance(0.5)
      ? { f: "read", key, value: null, apply: () => values.get(key) ?? null }
      : { f: "write", key, value, apply: () => write(key, value) };
  };
  return { operations, clients, next };
}

/** The module of a register as a user would write it. */
const USER_REGISTER = `export default {
  init: () => null,
  readOnly: ["read"],
  step(state, { f, input }) {
    if (f === "read") return { state, output: state };
    if (f === "write") return { state: input };
    return state === input[0] ? { state: input[1], output: true } : { state, output: false };
  },
};`;

const FAULT_RUN_OPERATIONS = 10_000;

/**
 * Jepsen's usual register test under faults: read, write and cas on five values, with 5% timeouts. With
 * `lost key`, the key is gone for the last 1% of the calls, or until it is written. With `stale read`, one
 * read returns the value before the current one.
 */
export function faultRun(fault?: "lost key" | "stale read"): HistoryShape {
  let [value, previous]: (number | null)[] = [null, null];
  let faultAt: number | undefined;
  const write = (next: number): void => {
    if (next !== value) [value, previous] = [next, value];
  };
  const next = (random: Random, number: number): Call => {
    faultAt ??=
      fault === "stale read" ? random.integer(10, FAULT_RUN_OPERATIONS - 1) : 0.99 * FAULT_RUN_OPERATIONS;
    if (fault !== undefined && number === faultAt) {
      const apply = (): unknown => {
        if (fault === "lost key") value = null;
        return fault === "lost key" ? null : previous;
      };
      return { f: "read", value: null, completes: true, apply };
    }
    const [from, to] = [random.integer(0, 4), random.integer(0, 4)];
    const swap = (): boolean => {
      const isEqual = value === from;
      if (isEqual) write(to);
      return isEqual;
    };
    const kind = random.integer(0, 2);
    if (kind === 0) return { f: "read", value: null, apply: () => value };
    return kind === 1
      ? { f: "write", value: to, apply: () => write(to) }
      : { f: "cas", value: [from, to], apply: swap };
  };
  return { operations: FAULT_RUN_OPERATIONS, clients: 5, timeouts: 0.05, next };
}

/** Adds of distinct elements. Every thousandth call reads the whole set, which makes a file of 36 MB. */
function set(): HistoryShape {
  const elements: number[] = [];
  const next = (_: Random, value: number): Call =>
    value % 1_000 === 999
      ? { f: "read", value: null, apply: () => [...elements] }
      : { f: "add", value, apply: () => void elements.push(value) };
  return { operations: 100_000, clients: 20, timeouts: 0.05, next };
}

function queue(): HistoryShape {
  const items: number[] = [];
  const next = (random: Random, value: number): Call =>
    random.chance(0.5)
      ? { f: "dequeue", value: null, apply: () => items.shift() ?? null }
      : { f: "enqueue", value, apply: () => void items.push(value) };
  return { operations: 100_000, clients: 5, next };
}

/** As many operations and clients as porcupine's history c10, on ten keys that are checked as one object. */
function wholeStore(): HistoryShape {
  const values = new Map<number, number>();
  const next = (random: Random, number: number): Call => {
    const key = random.integer(0, 9);
    if (random.chance(0.5)) {
      return { f: "txn", value: [["r", key, null]], apply: () => [["r", key, values.get(key) ?? null]] };
    }
    const written = [["w", key, number]];
    const apply = (): unknown => {
      values.set(key, number);
      return written;
    };
    return { f: "txn", value: written, apply };
  };
  return { operations: 350, clients: 10, next };
}

/**
 * As many operations and clients as porcupine's history c50: appends to and reads of strings, each checked
 * independently.
 */
function strings(): HistoryShape {
  const values = new Map<string, string>();
  const next = (random: Random, number: number): Call => {
    const key = String(random.integer(0, 9));
    if (random.chance(0.4)) return { f: "get", key, value: null, apply: () => values.get(key) ?? "" };
    const text = `x ${number} y`;
    const apply = (): unknown => {
      values.set(key, (values.get(key) ?? "") + text);
      return text;
    };
    return { f: "append", key, value: text, apply };
  };
  return { operations: 1_712, clients: 50, next };
}

/** Transactions of one to four list reads and appends. */
function lists(): HistoryShape {
  const values = new Map<number, readonly number[]>();
  let elements = 0;
  const next = (random: Random, number: number): Call => {
    // As in Elle's own histories, clients move on to new lists so that no list grows without bound.
    const oldest = Math.floor(number / 100);
    const accesses = Array.from({ length: random.integer(1, 4) }, (): [string, number, unknown] => {
      const key = oldest + random.integer(0, 9);
      return random.chance(0.5) ? ["r", key, null] : ["append", key, ++elements];
    });
    const apply = (): unknown =>
      accesses.map(([f, key, element]) => {
        const list = values.get(key) ?? [];
        if (f === "r") return [f, key, list];
        values.set(key, [...list, Number(element)]);
        return [f, key, element];
      });
    return { f: "txn", value: accesses, apply };
  };
  return { operations: 100_000, clients: 20, next };
}

/** Makes a history invalid by ending it with a read of a value that was never written. */
function spoiled(shape: () => HistoryShape, read: Omit<Call, "apply">, answer: unknown): () => HistoryShape {
  return () => {
    const { operations, clients, next } = shape();
    const last: Call = { ...read, apply: () => answer };
    return {
      operations,
      clients,
      next: (random, number) => (number === operations - 1 ? last : next(random, number)),
    };
  };
}

const wrongRead = { f: "txn", value: [["r", 0, null]] };
const wrongGet = { f: "get", key: "0", value: null };

/** The benchmarked histories, in run order. */
export const histories: readonly Measured[] = [
  { title: "ten lines", model: "register", verdict: "ok", shape: () => registers(5, 1, 2) },
  ...[100_000, 1_000_000].flatMap((count) =>
    // Histories with repeated values require the full linearizability search.
    [count, 5].map(
      (values): Measured => ({
        title: `${count.toLocaleString("en")} on one register, 5 clients, ${values === count ? "distinct" : values} values`,
        model: "register",
        verdict: "ok",
        shape: () => registers(count, 1, 5, values),
      }),
    ),
  ),
  {
    title: "1,000,000 on 10,000 registers, 10 clients",
    model: "register",
    verdict: "ok",
    shape: () => registers(1_000_000, 10_000, 10),
  },
  ...(["register", { source: USER_REGISTER }] as const).flatMap((model): Measured[] => {
    const title = `10,000 on ${model === "register" ? "one" : "a user's"} register, 5 clients, 5 values, 5% timeouts`;
    return [
      { title, model, verdict: "ok", shape: () => faultRun() },
      { title: `${title}, lost key`, model, verdict: "illegal", shape: () => faultRun("lost key") },
    ];
  }),
  { title: "100,000 on a set, 20 clients, 5% timeouts", model: "set", verdict: "ok", shape: set },
  { title: "100,000 on a queue, 5 clients", model: "queue", verdict: "ok", shape: queue },
  {
    title: "the same queue, with a repeated value",
    model: "queue",
    verdict: "illegal",
    shape: spoiled(queue, { f: "dequeue", value: null }, 0),
  },
  {
    title: "350 on one store of ten keys, 10 clients",
    model: "multi-register",
    verdict: "ok",
    shape: wholeStore,
  },
  {
    title: "the same, with a wrong read",
    model: "multi-register",
    verdict: "illegal",
    shape: spoiled(wholeStore, wrongRead, [["r", 0, NEVER]]),
  },
  { title: "1,712 on ten strings, 50 clients", model: "append", verdict: "ok", shape: strings },
  {
    title: "the same, with a wrong read",
    model: "append",
    verdict: "illegal",
    shape: spoiled(strings, wrongGet, "x"),
  },
  { title: "100,000 transactions on lists, 20 clients", model: "list-append", verdict: "ok", shape: lists },
];
