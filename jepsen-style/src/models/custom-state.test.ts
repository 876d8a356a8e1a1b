import { expect, it } from "vitest";
import { decodeState, encodeState, sortedState } from "./custom-state.ts";

class Account {
  balance = 1;
  toJSON() {
    return "an account";
  }
}

const STATES = [
  ...[null, undefined, 0, -0, 1, "1", 1n, true, Number.NaN, Number.POSITIVE_INFINITY, '{"$":["Undefined"]}'],
  ...[[], {}, new Set(), new Map(), [undefined], [null], Array(1), Object.assign([], { head: 0 })],
  ...[
    Object.assign(Array(1), { head: 0 }),
    { a: undefined },
    { $: ["Set", []] },
    JSON.parse('{"__proto__": 1}'),
  ],
  ...[[1, 2], [2, 1], new Set([1, 2]), new Set([[1, 2]]), new Map([[1, 2]]), { 1: 2 }],
  ...[
    new Date(1),
    new Account(),
    new Uint8Array(1),
    /a/,
    new Map([[{ a: new Set([-0.5, 1n]) }, [new Date(2)]]]),
  ],
];
const unordered = (state) => sortedState(encodeState(state));

it.each(STATES.map((state) => [state]))("copies %o as structuredClone does", (state) => {
  expect(decodeState(encodeState(state))).toStrictEqual(structuredClone(state));
});

it("tells different states apart, also when it ignores their order", () => {
  expect(new Set(STATES.map(unordered)).size).toBe(STATES.length);
});

it("keeps an object shared that a state refers to twice", () => {
  const entry = { count: 0 };
  const { list, byName } = decodeState(encodeState({ list: [entry], byName: new Map([["a", entry]]) }));
  expect(byName.get("a")).toBe(list[0]);
});

it("keeps the order of entries at any depth, and can ignore it", () => {
  const stateOf = (names) => [
    new Map(names.map((name) => [name, new Set(names)])),
    Object.fromEntries(names.map((name) => [name, undefined])),
  ];
  const [ab, ba] = [stateOf(["a", "b"]), stateOf(["b", "a"])];
  expect([...decodeState(encodeState(ba))[0].get("a")]).toEqual(["b", "a"]);
  expect(encodeState(ab)).not.toBe(encodeState(ba));
  expect(unordered(ab)).toBe(unordered(ba));
});
