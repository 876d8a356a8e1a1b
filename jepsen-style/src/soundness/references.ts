import { type AppendCall, appendModel } from "../models/append.ts";
import { type BankCall, bankModel } from "../models/bank.ts";
import { type CounterCall, counterModel } from "../models/counter.ts";
import { type LockCall, lockModel } from "../models/lock.ts";
import { type MultiRegisterCall, multiRegisterModel } from "../models/multi-register.ts";
import { type MutexCall, mutexModel } from "../models/mutex.ts";
import { permitsModel } from "../models/permits.ts";
import { type QueueCall, queueModel } from "../models/queue.ts";
import { REGISTER_INITIAL, type RegisterCall, registerModel } from "../models/register.ts";
import { type SemaphoreCall, semaphoreModel } from "../models/semaphore.ts";
import { type SetCall, setModel } from "../models/set.ts";
import { CUSTOM_REFERENCES } from "./collections.ts";
import { type Comparison, compareVerdicts, compareWithSearch } from "./comparison.ts";
import { compareExpiring, compareExpiringSweeps } from "./expiring.ts";
import { compareIsolation } from "./isolation.ts";
import type { Reference } from "./reference.ts";
import { compareTransactions } from "./transactions.ts";

/** Registers, with values `null`, `0`, `1` and so on. */
export const registerReference: Reference<RegisterCall> = {
  model: registerModel,
  initial: REGISTER_INITIAL,
  silent: ["read"],
  draw: (random, key, value) => {
    const kind = random.next();
    if (kind < 0.4) return { f: "read", key, value: "" };
    if (kind < 0.75) return { f: "write", key, value };
    const from = random.chance(0.3) ? REGISTER_INITIAL : String(random.below(Number(value) + 2));
    return { f: "cas", key, from, to: value, succeeded: undefined };
  },
  apply: (state, call) => {
    if (call.f === "read") return { call: { ...call, value: state }, state };
    if (call.f === "write") return { call, state: call.value };
    const succeeded = call.from === state;
    return { call: { ...call, succeeded }, state: succeeded ? call.to : state };
  },
  forget: (call) => (call.f === "cas" ? { ...call, succeeded: undefined } : call),
};

/** Strings to which tags are appended. */
export const appendReference: Reference<AppendCall> = {
  model: appendModel,
  initial: "",
  silent: ["get"],
  draw: (random, key, value) => {
    const kind = random.next();
    if (kind < 0.45) return { f: "get", key, value: "" };
    return { f: kind < 0.9 ? "append" : "put", key, value: `x ${value} y` };
  },
  apply: (state, call) => {
    if (call.f === "get") return { call: { ...call, value: state }, state };
    return { call, state: call.f === "put" ? call.value : state + call.value };
  },
};

const counterReference: Reference<CounterCall> = {
  model: counterModel(),
  initial: "0",
  silent: ["read"],
  draw: (random, key, value) =>
    random.chance(0.4)
      ? { f: "read", key, value: 0 }
      : { f: "add", key, value: (Number(value) + 1) * (random.chance(0.3) ? -1 : 1) },
  apply: (state, call) => {
    if (call.f === "read") return { call: { ...call, value: Number(state) }, state };
    return { call, state: String(Number(state) + call.value) };
  },
};

export const setReference: Reference<SetCall> = {
  model: setModel,
  initial: "[]",
  silent: ["read"],
  draw: (random, key, value) => {
    const kind = random.next();
    if (kind < 0.4) return { f: "read", key, elements: [] };
    return { f: kind < 0.8 ? "add" : "remove", key, value };
  },
  apply: (state, call) => {
    const elements = JSON.parse(state) as string[];
    if (call.f === "read") return { call: { ...call, elements }, state };
    const others = elements.filter((element) => element !== call.value);
    return { call, state: JSON.stringify(call.f === "add" ? [...others, call.value].sort() : others) };
  },
};

export const queueReference: Reference<QueueCall> = {
  model: queueModel,
  initial: "[]",
  silent: [],
  draw: (random, key, value) =>
    random.chance(0.5) ? { f: "dequeue", key, value: undefined } : { f: "enqueue", key, value },
  apply: (state, call) => {
    const [first = "null", ...rest] = JSON.parse(state) as string[];
    if (call.f === "dequeue") return { call: { ...call, value: first }, state: JSON.stringify(rest) };
    return { call, state: JSON.stringify([...(JSON.parse(state) as string[]), call.value]) };
  },
  forget: (call) => (call.f === "dequeue" ? { ...call, value: undefined } : call),
};

const mutexReference: Reference<MutexCall> = {
  model: mutexModel,
  initial: "",
  silent: [],
  draw: (random, key) => ({
    f: random.chance(0.5) ? "acquire" : "release",
    key,
    holder: String(random.below(2)),
  }),
  apply: (state, call) => {
    if (call.f === "acquire") return state === "" ? { call, state: call.holder } : undefined;
    return state === call.holder ? { call, state: "" } : undefined;
  },
};

const lockReference: Reference<LockCall> = {
  model: lockModel,
  initial: JSON.stringify({ last: 0, isHeld: false }),
  silent: ["acquire", "write"],
  draw: (random, key) => {
    if (random.chance(0.4)) return { f: "acquire", key, token: undefined };
    const token = 1 + random.below(4);
    return random.chance(0.7)
      ? { f: "write", key, token, accepted: undefined }
      : { f: "release", key, token };
  },
  apply: (state, call) => {
    const { last, isHeld } = JSON.parse(state) as { last: number; isHeld: boolean };
    if (call.f === "acquire") {
      const token = call.token ?? last + 1;
      return token > last
        ? { call: { ...call, token }, state: JSON.stringify({ last: token, isHeld: true }) }
        : undefined;
    }
    const isOwn = isHeld && call.token === last;
    if (call.f === "write") return { call: { ...call, accepted: isOwn ? true : undefined }, state };
    return { call, state: isOwn ? JSON.stringify({ last, isHeld: false }) : state };
  },
  forget: (call) => (call.f === "acquire" ? { ...call, token: undefined } : call),
};

/** The number of permits of the semaphore with fencing. */
const FENCED_PERMITS = 2;

/** All possible sets of permit holders, since any holder may lose its permit at any time. */
interface PossibleHolders {
  readonly last: number;
  readonly possible: readonly (readonly number[])[];
}

function subsets([first, ...others]: readonly number[]): number[][] {
  if (first === undefined) return [[]];
  return subsets(others).flatMap((some) => [some, [first, ...some]]);
}

const permitsReference: Reference<LockCall> = {
  model: permitsModel(FENCED_PERMITS),
  initial: JSON.stringify({ last: 0, possible: [[]] } satisfies PossibleHolders),
  silent: ["acquire", "write"],
  draw: (random, key) => {
    if (random.chance(0.45)) return { f: "acquire", key, token: undefined };
    const token = 1 + random.below(4);
    return random.chance(0.8)
      ? { f: "write", key, token, accepted: random.chance(0.8) ? true : undefined }
      : { f: "release", key, token };
  },
  apply: (state, call) => {
    const { last, possible } = JSON.parse(state) as PossibleHolders;
    const after = (holders: readonly (readonly number[])[], newest = last): string =>
      JSON.stringify({ last: newest, possible: holders } satisfies PossibleHolders);
    switch (call.f) {
      case "acquire": {
        const token = call.token ?? last + 1;
        if (token <= last) return undefined;
        const others = possible.flatMap(subsets).filter(({ length }) => length < FENCED_PERMITS);
        return {
          call: { ...call, token },
          state: after(
            others.map((some) => [...some, token]),
            token,
          ),
        };
      }
      case "write": {
        if (call.accepted === undefined) return { call, state };
        const left = possible.filter((holders) => holders.includes(call.token));
        return left.length === 0 ? undefined : { call, state: after(left) };
      }
      case "release":
        return {
          call,
          state: after(possible.map((holders) => holders.filter((each) => each !== call.token))),
        };
    }
  },
  forget: (call) => {
    if (call.f === "acquire") return { ...call, token: undefined };
    return call.f === "write" ? { ...call, accepted: undefined } : call;
  },
};

const PERMITS = 3;

const semaphoreReference: Reference<SemaphoreCall> = {
  model: semaphoreModel(PERMITS),
  initial: "",
  silent: [],
  draw: (random, key) => ({
    f: random.chance(0.5) ? "acquire" : "release",
    key,
    permits: 1 + random.below(2),
  }),
  // A state has one letter for each acquired permit.
  apply: (state, call) => {
    if (call.f === "release") {
      return state.length < call.permits ? undefined : { call, state: state.slice(call.permits) };
    }
    const after = state + "p".repeat(call.permits);
    return after.length > PERMITS ? undefined : { call, state: after };
  },
};

/** The initial balances of the bank's two accounts. */
const BALANCES = [10, 4] as const;

const bankReference: Reference<BankCall> = {
  model: bankModel([
    ["0", BALANCES[0]],
    ["1", BALANCES[1]],
  ]),
  initial: JSON.stringify(BALANCES),
  silent: ["read"],
  draw: (random, key) => {
    if (random.chance(0.4)) return { f: "read", key, balances: [] };
    const from = random.below(2);
    return {
      f: "transfer",
      key,
      from: String(from),
      to: String(1 - from),
      amount: 1 + random.below(8),
      succeeded: undefined,
    };
  },
  apply: (state, call) => {
    const [first, second] = JSON.parse(state) as [number, number];
    if (call.f === "read") {
      const balances = [["0", first] as const, ["1", second] as const];
      return { call: { ...call, balances }, state };
    }
    const moved = call.from === "0" ? call.amount : -call.amount;
    const after = [first - moved, second + moved];
    const succeeded = after.every((balance) => balance >= 0);
    return { call: { ...call, succeeded }, state: succeeded ? JSON.stringify(after) : state };
  },
  forget: (call) => (call.f === "transfer" ? { ...call, succeeded: undefined } : call),
};

const multiRegisterReference: Reference<MultiRegisterCall> = {
  model: multiRegisterModel,
  initial: "{}",
  silent: [],
  draw: (random, key, value) => ({
    f: "txn",
    key,
    accesses: Array.from({ length: 1 + random.below(2) }, () => ({
      f: random.chance(0.5) ? "read" : "write",
      register: random.pick(["x", "y"]),
      value,
    })),
  }),
  apply: (state, call) => {
    const registers = new Map<string, string>(Object.entries(JSON.parse(state) as Record<string, string>));
    const accesses = call.accesses.map((access) => {
      if (access.f === "read") return { ...access, value: registers.get(access.register) ?? "null" };
      registers.set(access.register, access.value);
      return access;
    });
    return { call: { ...call, accesses }, state: JSON.stringify(Object.fromEntries([...registers].sort())) };
  },
};

type Comparisons = Readonly<Record<string, (seed: number) => Comparison>>;

/** Compares every algorithm with brute force and, on longer histories, with the depth-first search. */
function comparisonsOf<Call extends { readonly f: string }>(
  reference: Reference<Call>,
  name = reference.model.name,
): Comparisons {
  return {
    [name]: (seed) => compareVerdicts(reference, seed),
    [`${name}-sweeps`]: (seed) => compareWithSearch(reference, seed),
  };
}

/** Functions that compare two verdicts on one seed's history, by name. */
export const COMPARISONS: Comparisons = {
  ...comparisonsOf(registerReference),
  ...comparisonsOf(appendReference),
  ...comparisonsOf(counterReference),
  ...comparisonsOf(setReference),
  ...comparisonsOf(queueReference),
  ...comparisonsOf(mutexReference),
  ...comparisonsOf(lockReference),
  ...comparisonsOf(permitsReference),
  ...comparisonsOf(semaphoreReference),
  ...comparisonsOf(bankReference),
  ...comparisonsOf(multiRegisterReference),
  ...Object.assign({}, ...Object.entries(CUSTOM_REFERENCES).map(([name, one]) => comparisonsOf(one, name))),
  nondeterministic: compareExpiring,
  "nondeterministic-sweeps": compareExpiringSweeps,
  "list-append": compareTransactions,
  "read-committed": (seed) => compareIsolation("read-committed", seed),
  snapshot: (seed) => compareIsolation("snapshot", seed),
  serializable: (seed) => compareIsolation("serializable", seed),
};
