import { inspect } from "node:util";
import { assert, expect, it } from "vitest";
import { checkLinearizability } from "../checkers/linearizability.ts";
import { customModel } from "./custom.ts";

const namesOf = (count) => Array.from({ length: count }, (_, n) => `e${n}`);

/** Four clients add the names in rounds, and then one client asks a question. */
function verdictOf(model, names, input, output) {
  const calls = [
    ...names.map((name) => ({ f: "add", input: name, output: null })),
    { f: "ask", input, output },
  ];
  const operations = calls.map((call, id) => {
    const invokedAt = call.f === "add" ? 8 * Math.floor(id / 4) + (id % 4) : 8 * id;
    return { id, call: { ...call, key: "k" }, invokedAt, completedAt: invokedAt + 4 };
  });
  return checkLinearizability(customModel(model), operations, { partitionStepsMax: 500_000 }).kind;
}

const modelOf = (init, add, ask) => ({
  init,
  readOnly: ["ask"],
  step: (state, operation) =>
    operation.f === "add" ? { state: add(state, operation.input) } : ask(state, operation),
});
const unordered = (model) => ({ ...model, unordered: true });
const unorderedModelOf = (...parts) => unordered(modelOf(...parts));
const setModel = (ask) =>
  modelOf(
    () => new Set(),
    (set, name) => set.add(name),
    ask,
  );

it.each([
  ["a Set", setModel((state) => ({ state, output: state }))],
  ["a Set that it sorts", unordered(setModel((state) => ({ state, output: [...state].sort() })))],
  [
    "a Map and an object that it modifies",
    modelOf(
      () => ({ users: new Map(), ages: {} }),
      ({ users, ages }, name) => ({ users: users.set(name, 1n), ages: Object.assign(ages, { [name]: 1 }) }),
      (state, { output }) => (output.length === state.users.size ? { state } : undefined),
    ),
  ],
  [
    "a Map in an object",
    unorderedModelOf(
      () => ({ users: new Map() }),
      ({ users }, name) => ({ users: new Map([...users, [name, { since: new Date(0) }]]) }),
      (state) => ({ state, output: new Set(state.users.keys()) }),
    ),
  ],
  [
    "an object that it compares itself",
    unorderedModelOf(
      () => ({}),
      (state, name) => ({ ...state, [name]: true }),
      (state, { output }) =>
        Object.keys(state).every((name) => output.includes(name)) ? { state } : undefined,
    ),
  ],
])("decides concurrent adds for a model with %s", (_, model) => {
  const names = namesOf(40).sort();
  expect(verdictOf(model, names, null, names)).toBe("ok");
  expect(verdictOf(model, names, null, names.slice(1))).toBe("illegal");
});

// These 12 adds have 13,824 orders, far more than are told apart at first.
const names = namesOf(12);
const lastOrder = [3, 2, 1, 0, 7, 6, 5, 4, 11, 10, 9, 8].map((at) => names[at]);
const impossible = [4, 2, 1, 0, 7, 6, 5, 3, 11, 10, 9, 8].map((at) => names[at]);
const answers = (answer) => setModel((state, { input }) => ({ state, output: answer([...state], input) }));

it.each([
  ["lists its entries", answers((list) => list), (order) => [null, order]],
  ["joins its entries", answers((list) => list.join()), (order) => [null, order.join()]],
  [
    "tells whether an entry is the oldest",
    answers((list, name) => list[0] === name),
    (order) => [order[0], true],
  ],
  ["tells the place of an entry", answers((list, name) => list.indexOf(name)), (order) => [order[0], 0]],
  [
    "tells whether an entry is the fifth",
    answers((list, name) => list[4] === name),
    (order) => [order[0] === "e3" ? "e7" : "e0", true],
  ],
  [
    "rejects all lists but its own",
    setModel((state, { output }) => (String([...state]) === String(output) ? { state } : undefined)),
    (order) => [null, order],
  ],
  ["compares a digest", answers((list, digest) => list.join() === digest), (order) => [order.join(), true]],
  [
    "lists a clone",
    setModel((state) => ({ state, output: [...structuredClone(state)] })),
    (order) => [null, order],
  ],
  [
    "catches the errors of a draft",
    setModel((state, { input }) => {
      try {
        return String([...structuredClone(state)]) === input ? { state, output: "done" } : assert.fail();
      } catch {
        return { state, output: "aborted" };
      }
    }),
    (order) => [String(order), "done"],
  ],
  [
    "compares what inspect prints",
    setModel((state, { input }) => ({ state, output: inspect(state) === input })),
    (order) => [inspect(new Set(order)), true],
  ],
  [
    "returns its Set from toJSON",
    setModel((state) => ({ state, output: { toJSON: () => state } })),
    (order) => [null, order],
  ],
  [
    "lists its entries in toJSON",
    setModel((state) => ({ state, output: { toJSON: () => [...state] } })),
    (order) => [null, order],
  ],
  [
    "compares the JSON of an object in a Map",
    modelOf(
      () => new Map([["all", {}]]),
      (state, name) => state.set("all", Object.assign(state.get("all"), { [name]: 1 })),
      (state, { output }) => (JSON.stringify(state.get("all")) === output ? { state } : undefined),
    ),
    (order) => [null, JSON.stringify(Object.fromEntries(order.map((name) => [name, 1])))],
  ],
])("respects the order of a model that %s", (_, model, question) => {
  expect(verdictOf(model, names, ...question(lastOrder))).toBe("ok");
  expect(verdictOf(model, names, ...question(impossible))).toBe("illegal");
});

it("rejects a read-only function that changes the order, as the get of an LRU cache does", () => {
  const cache = setModel((state, { input }) => ({ state: state.delete(input) && state.add(input) }));
  expect(() => verdictOf(cache, ["a", "b"], "a", null)).toThrow("ask is listed in readOnly");
});

it("compares an output by its toJSON, even if it is a collection", () => {
  const model = setModel((state) => ({
    state,
    output: Object.assign(new Set(state), { toJSON: () => state.size }),
  }));
  expect([2, 3].map((size) => verdictOf(model, ["a", "b"], null, size))).toEqual(["ok", "illegal"]);
});
