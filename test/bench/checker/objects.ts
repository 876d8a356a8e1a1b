import type { ModelName } from "#checker";
import type { Random } from "../../simulator/world/random.ts";
import type { Call } from "./generated-history.ts";

/** A kind of object, and the model that checks it. */
export interface ObjectKind {
  /** A built-in model, or the source text of a custom one. */
  readonly model: ModelName | { readonly source: string };
  /** The value of `--initial`. */
  readonly initial?: unknown;
  /** Creates an object, and returns the generator of its calls. `number` is different for each call. */
  readonly create: () => (random: Random, number: number) => Call;
  /** A call whose result is impossible in any state. */
  readonly wrong: Call;
}

const call = (f: string, value: unknown, apply: () => unknown): Call => ({ f, value, apply });
const command = (f: string, value: unknown, apply: () => unknown): Call => call(f, value, () => void apply());
const wrong = (f: string, value: unknown, result: unknown): Call => ({
  ...call(f, value, () => result),
  completes: true,
});
const few = (random: Random): number => random.integer(0, 4);

function register(isUnique: boolean): ObjectKind["create"] {
  return () => {
    let state: number | null = null;
    return (random, number) => {
      const [from, to] = [few(random), isUnique ? number : few(random)];
      if (random.chance(isUnique ? 0.5 : 0.4)) return call("read", null, () => state);
      if (isUnique || random.chance(0.5)) return command("write", to, () => (state = to));
      return call("cas", [from, to], () => {
        const isEqual = state === from;
        if (isEqual) state = to;
        return isEqual;
      });
    };
  };
}

const strings: ObjectKind["create"] = () => {
  let state = "";
  return (random, number) => {
    const text = `x${number} `;
    if (random.chance(0.45)) return call("get", null, () => state);
    return random.chance(0.2)
      ? command("put", text, () => (state = text))
      : command("append", text, () => (state += text));
  };
};

const queue: ObjectKind["create"] = () => {
  const items: number[] = [];
  return (random, number) =>
    random.chance(0.48)
      ? command("enqueue", number, () => items.push(number))
      : call("dequeue", null, () => items.shift() ?? null);
};

/** A set of unique elements stays near this size, so that the file grows linearly. */
const SET_ELEMENTS = 20;

function set(isUnique: boolean): ObjectKind["create"] {
  return () => {
    const state = new Set<number>();
    return (random, number) => {
      if (random.chance(0.3)) return call("read", null, () => [...state]);
      const isAdd = random.chance(isUnique ? 1 - state.size / SET_ELEMENTS / 2 : 0.5);
      const element = !isUnique ? few(random) : isAdd ? number : random.pick([...state]);
      return isAdd
        ? command("add", element, () => state.add(element))
        : command("remove", element, () => state.delete(element));
    };
  };
}

function counter(returnsTotal: boolean): ObjectKind["create"] {
  return () => {
    let state = 0;
    return (random) => {
      const amount = 1 + few(random);
      if (random.chance(0.5)) return call("read", null, () => state);
      return (returnsTotal ? call : command)("add", amount, () => (state += amount));
    };
  };
}

const BALANCES: readonly number[] = Array(8).fill(2);

function accounts(shown: (balances: number[]) => unknown): ObjectKind["create"] {
  return () => {
    const state = [...BALANCES];
    return (random) => {
      if (random.chance(0.3)) return call("read", null, () => shown([...state]));
      const [from, to] = [random.integer(0, 7), random.integer(0, 7)];
      return call("transfer", { from, to, amount: 1 }, () => {
        if (state[from] === 0) return false;
        state[from] = (state[from] ?? 0) - 1;
        state[to] = (state[to] ?? 0) + 1;
        return true;
      });
    };
  };
}

const registers: ObjectKind["create"] = () => {
  const state = new Map<number, number>();
  return (random, number) => {
    const register = few(random);
    if (random.chance(0.5))
      return call("txn", [["r", register, null]], () => [["r", register, state.get(register) ?? null]]);
    const written = [["w", register, number]];
    return call("txn", written, () => state.set(register, number) && written);
  };
};

function semaphore(permits: number): ObjectKind["create"] {
  return () => {
    let taken = 0;
    return (random) => {
      const change = random.chance(0.5) ? 1 : -1;
      return call(change > 0 ? "acquire" : "release", null, () => {
        const isPossible = taken + change >= 0 && taken + change <= permits;
        if (isPossible) taken += change;
        return isPossible;
      });
    };
  };
}

/** A new holder displaces the oldest one, as if its lease had expired. */
function fenced(permits: number): ObjectKind["create"] {
  return () => {
    let last = 0;
    let holders: number[] = [];
    return (random) => {
      const token = last - random.integer(0, permits);
      if (random.chance(0.5)) return call("write", token, () => holders.includes(token));
      if (random.chance(0.3))
        return command("release", token, () => (holders = holders.filter((one) => one !== token)));
      const acquire = call("acquire", null, () => {
        holders = [...holders, ++last].slice(-permits);
        return last;
      });
      // Any client may use the token, so it must be known.
      return { ...acquire, completes: true };
    };
  };
}

const custom = (init: string, step: string): ObjectKind["model"] => ({
  source: `export default {
    init: () => ${init},
    readOnly: ["read"],
    step(state, { f, input }) {
      if (f === "read") return { state, output: state };
      ${step}
    },
  };`,
});

const CUSTOM_ACCOUNTS = `if (state[input.from] === 0) return { state, output: false };
  state[input.from] -= 1;
  state[input.to] += 1;
  return { state, output: true };`;

/** An object for each built-in model of objects, and for custom models with three kinds of state. */
export const OBJECT_KINDS: Readonly<Record<string, ObjectKind>> = {
  "register, unique": { model: "register", create: register(true), wrong: wrong("read", null, -1) },
  "register, cas": { model: "register", create: register(false), wrong: wrong("read", null, -1) },
  append: { model: "append", create: strings, wrong: wrong("get", null, "y") },
  "queue, unique": { model: "queue", create: queue, wrong: wrong("dequeue", null, -1) },
  "set, repeated": { model: "set", create: set(false), wrong: wrong("read", null, [-1]) },
  "set, unique": { model: "set", create: set(true), wrong: wrong("read", null, [-1]) },
  counter: { model: "counter", create: counter(false), wrong: wrong("read", null, -1) },
  bank: {
    model: "bank",
    initial: { ...BALANCES },
    create: accounts((balances) => ({ ...balances })),
    wrong: wrong("read", null, {}),
  },
  "multi-register": {
    model: "multi-register",
    create: registers,
    wrong: wrong("txn", [["r", 0, null]], [["r", 0, -1]]),
  },
  mutex: { model: "mutex", create: semaphore(1), wrong: wrong("release", "nobody", true) },
  semaphore: { model: "semaphore", initial: 3, create: semaphore(3), wrong: wrong("acquire", 4, true) },
  lock: { model: "lock", create: fenced(1), wrong: wrong("write", -9, true) },
  permits: { model: "permits", initial: 3, create: fenced(3), wrong: wrong("write", -9, true) },
  "custom, number": {
    model: custom("0", "return { state: state + input, output: state + input };"),
    create: counter(true),
    wrong: wrong("read", null, -1),
  },
  "custom, array": {
    model: custom(JSON.stringify(BALANCES), CUSTOM_ACCOUNTS),
    create: accounts((balances) => balances),
    wrong: wrong("read", null, []),
  },
  "custom, Set": {
    model: custom("new Set()", 'state[f === "add" ? "add" : "delete"](input); return { state };'),
    create: set(true),
    wrong: wrong("read", null, [-1]),
  },
};
