import type { SetCall } from "../models/set.ts";
import { canonical } from "./canonical.ts";
import { HistoryError } from "./history-error.ts";
import type { DecodeCall } from "./operations.ts";
import { argumentOf, list, partitionOf, readOr, unknownFunction } from "./values.ts";

/** Returns a decoder for `add`, `remove` and `read` of all elements. */
export function setDecoder(): DecodeCall<SetCall> {
  // Every read repeats most elements, so their texts are shared.
  const texts = new Map<unknown, string>();
  const textOf = (element: unknown): string => texts.get(element) ?? canonical(element);
  let last: { readonly elements: readonly unknown[]; readonly texts: readonly string[] } = {
    elements: [],
    texts: [],
  };
  const textsOf = (elements: readonly unknown[]): readonly string[] => {
    // Following the last read is much faster than a look-up, and most stores keep the order.
    let at = 0;
    const own = elements.map(
      (one) => (one === last.elements[at] ? last.texts[at++] : undefined) ?? textOf(one),
    );
    if (own.length > 0) last = { elements, texts: own };
    return own;
  };
  return (invocation, outcome, notes) => {
    const { invoke, line, completion } = invocation;
    const key = partitionOf(invocation);
    switch (invoke.f) {
      case "add":
      case "remove": {
        const element = argumentOf(invocation);
        if (element === undefined)
          throw new HistoryError(line, `expected the element to ${invoke.f} in "value" or "input"`);
        const value = textOf(element);
        if (typeof element !== "object") texts.set(element, value);
        return { f: invoke.f, key, value };
      }
      case "read": {
        const elements = outcome === "ok" ? readOr([], invocation, notes) : [];
        return { f: "read", key, elements: textsOf(list(elements, completion?.line ?? line)) };
      }
      default:
        throw unknownFunction(invocation, "add, remove or read");
    }
  };
}
