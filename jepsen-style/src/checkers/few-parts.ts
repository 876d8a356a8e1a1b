import type { Model, Operation, Parts } from "../models/model.ts";

/** The parts of the object that the operations refer to. */
export function partsIn<Call>({ parts }: Model<Call>, operations: readonly Operation<Call>[]): Set<string> {
  const found = new Set<string>();
  for (const { call } of operations) for (const part of parts?.of(call) ?? []) found.add(part);
  return found;
}

/** Keeps only the parts that the model suspects, if they suffice. */
export function withSuspects<Call>(
  model: Model<Call>,
  operations: readonly Operation<Call>[],
  isIllegal: (candidate: readonly Operation<Call>[]) => boolean,
): readonly Operation<Call>[] {
  const suspects = model.parts?.suspects?.(operations) ?? [];
  if (model.parts === undefined || suspects.length === 0) return operations;
  const others = partsIn(model, operations);
  for (const suspect of suspects) others.delete(suspect);
  const less = without(model.parts, operations, others);
  return isIllegal(less) ? less : operations;
}

function without<Call>(
  parts: Parts<Call>,
  operations: readonly Operation<Call>[],
  left: ReadonlySet<string>,
): Operation<Call>[] {
  return operations.flatMap((one) => {
    if (!parts.of(one.call).some((part) => left.has(part))) return [one];
    const call = parts.without(one.call, left);
    return call === undefined ? [] : [{ ...one, call }];
  });
}

/** Removes parts of the object, such as set elements, from the history as long as it stays illegal. */
export function withFewParts<Call>(
  model: Model<Call>,
  parts: Parts<Call>,
  operations: readonly Operation<Call>[],
  isIllegal: (candidate: readonly Operation<Call>[]) => boolean,
  shouldStop: (() => boolean) | undefined,
): readonly Operation<Call>[] {
  let smallest = operations;
  const candidates = [...partsIn(model, operations)];
  for (let size = candidates.length >> 1; size >= 1; size >>= 1) {
    for (let first = 0; first < candidates.length;) {
      if (shouldStop?.() === true) return smallest;
      const less = without(parts, smallest, new Set(candidates.slice(first, first + size)));
      if (isIllegal(less)) {
        smallest = less;
        candidates.splice(first, size);
      } else {
        first += size;
      }
    }
  }
  return smallest;
}
