import { deserialize, serialize } from "node:v8";

/** Begins a state in JSON. What `serialize` returns begins with another character. */
const JSON_PREFIX = "=";

/** The only field of an object that stands for a value outside JSON: `{"$": ["Set", [1, 2]]}`. */
const TAG = "$";

type Tagged =
  | readonly ["Set", unknown[]]
  | readonly ["Map", unknown[][]]
  | readonly ["Number" | "BigInt" | "Date", string]
  | readonly ["Undefined"];

/**
 * Encodes what `structuredClone` would copy of a state, including the order of its entries. Different states
 * get different strings.
 */
export function encodeState(state: unknown): string {
  if (isJsonPrimitive(state)) return JSON_PREFIX + JSON.stringify(state);
  const visit: Visit = { objects: new Set(), isJson: true };
  const tree = toTree(state, visit);
  // JSON is several times as fast, but cannot express shared objects, typed arrays and the like.
  return visit.isJson ? JSON_PREFIX + JSON.stringify(tree) : serialize(state).toString("latin1");
}

/** Returns a new copy of an encoded state. */
export function decodeState(text: string): unknown {
  if (!isJsonState(text)) return deserialize(Buffer.from(text, "latin1"));
  const tree: unknown = JSON.parse(text.slice(JSON_PREFIX.length));
  return text.includes(`{"${TAG}":`) ? fromTree(tree) : tree;
}

/** Whether a state is encoded as JSON. Only then do equal states certainly have equal strings. */
export function isJsonState(text: string): boolean {
  return text.startsWith(JSON_PREFIX);
}

/** Sorts the entries of all sets, maps and objects in an encoded state. */
export function sortedState(text: string): string {
  if (!isJsonState(text) || !text.includes("{")) return text;
  const visit = (node: unknown): unknown => {
    if (typeof node !== "object" || node === null) return node;
    if (Array.isArray(node)) return node.map(visit);
    const tag = tagOf(node);
    if (tag === undefined) return Object.fromEntries(sorted(Object.entries(mapValues(node, visit))));
    return tag[0] === "Set" || tag[0] === "Map" ? { [TAG]: [tag[0], sorted(tag[1].map(visit))] } : node;
  };
  return JSON_PREFIX + JSON.stringify(visit(JSON.parse(text.slice(JSON_PREFIX.length))));
}

function sorted<Entry>(entries: readonly Entry[]): Entry[] {
  return entries
    .map((entry) => ({ entry, key: JSON.stringify(entry) }))
    .sort((a, b) => (a.key < b.key ? -1 : Number(a.key > b.key)))
    .map(({ entry }) => entry);
}

/** Copies a value that consists only of JSON. */
export function copyOf(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  return Array.isArray(value) ? value.map(copyOf) : mapValues(value, copyOf);
}

interface Visit {
  readonly objects: Set<object>;
  isJson: boolean;
}

function isJsonPrimitive(value: unknown): boolean {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  return typeof value === "string" || typeof value === "boolean" || value === null;
}

function toTree(value: unknown, visit: Visit): unknown {
  if (isJsonPrimitive(value)) return value;
  switch (typeof value) {
    case "number":
      return tagged(["Number", value === 0 ? "-0" : String(value)]);
    case "bigint":
      return tagged(["BigInt", String(value)]);
    case "undefined":
      return tagged(["Undefined"]);
    case "object":
      return value && objectToTree(value, visit);
    default:
      visit.isJson = false;
      return null;
  }
}

function objectToTree(value: object, visit: Visit): unknown {
  const convert = (part: unknown): unknown => toTree(part, visit);
  if (!visit.objects.has(value)) {
    visit.objects.add(value);
    if (Array.isArray(value) && isDense(value)) return [...value].map(convert);
    if (value instanceof Set) return tagged(["Set", [...value].map(convert)]);
    if (value instanceof Map) return tagged(["Map", [...value].map((entry) => entry.map(convert))]);
    if (value instanceof Date) return tagged(["Date", String(value.getTime())]);
    const isRecord = Object.prototype.toString.call(value) === "[object Object]";
    if (isRecord && !Object.hasOwn(value, TAG)) return mapValues(value, convert);
  }
  visit.isJson = false;
  return null;
}

/** Whether an array has neither holes nor further properties. */
function isDense(array: readonly unknown[]): boolean {
  if (Object.values(array).length !== array.length) return false;
  return !array.includes(undefined) || Object.keys(array).at(-1) === String(array.length - 1);
}

function fromTree(node: unknown): unknown {
  if (typeof node !== "object" || node === null) return node;
  if (Array.isArray(node)) return node.map(fromTree);
  const tag = tagOf(node);
  switch (tag?.[0]) {
    case undefined:
      return mapValues(node, fromTree);
    case "Set":
      return new Set(tag[1].map(fromTree));
    case "Map":
      return new Map(tag[1].map(([key, value]) => [fromTree(key), fromTree(value)]));
    case "Number":
      return Number(tag[1]);
    case "BigInt":
      return BigInt(tag[1]);
    case "Date":
      return new Date(Number(tag[1]));
    case "Undefined":
      return undefined;
  }
}

function tagged(tag: Tagged): object {
  return { [TAG]: tag };
}

function tagOf(node: { readonly [TAG]?: Tagged }): Tagged | undefined {
  return node[TAG];
}

function mapValues(object: object, convert: (value: unknown) => unknown): Record<string, unknown> {
  // The spread makes even `__proto__` an ordinary field.
  const copy: Record<string, unknown> = { ...object };
  for (const name of Object.keys(copy)) copy[name] = convert(copy[name]);
  return copy;
}
