import type { JsonObject } from "@bufbuild/protobuf";
import type { Caller } from "../../operations/auth/callers.js";
import type { Guard } from "../../operations/auth/guard.js";
import { operationCalls } from "../../operations/calls.js";
import { outcomeOf } from "../../operations/errors.js";
import type { Operations } from "../../operations/operations.js";
import { RequestClient } from "../../operations/origin.js";
import { directoryKeyOf, keyOf, pathOf } from "../../operations/path.js";
import { listRange } from "../../operations/ranges.js";
import type { RangeResult } from "../../state-machine/index.js";
import { numberIn, textIn } from "./ask.js";
import type { Asker } from "./in-process-calls.js";

/** Children in one answer. */
const CHILDREN_MAX = 1_000;

/** What lists of children are made by. */
export interface ListingNode {
  readonly operations: Operations;
  readonly guard: Guard;
}

/**
 * Lists the children of a directory without their values, and without counting what each has below it, as the
 * call of the protocol does: a tree is drawn every few seconds, and one directory may have a million
 * children.
 */
export async function children(
  request: JsonObject,
  { operations, guard }: ListingNode,
  { token, address, certificateName }: Asker,
): Promise<JsonObject> {
  const after = textIn(request.after, "after");
  const range = listRange({
    directory: directoryKeyOf(textIn(request.path, "path")),
    limit: Math.min(numberIn(request.limit, "limit") || CHILDREN_MAX, CHILDREN_MAX),
    after: after === "" ? "" : keyOf(after),
    revision: numberIn(request.revision, "revision"),
    keysOnly: true,
  });
  const credentials = { token, certificateName: () => certificateName };
  const { user } = await outcomeOf<Caller>((done) =>
    guard.admit(operationCalls.list, credentials, address, done),
  );
  const client = new RequestClient(user, address, guard.callers.limiters.of(user, address));
  const { entries, more, revision } = await outcomeOf<RangeResult>((done) =>
    operations.read({ client }, { ...range, uncounted: true }, done),
  );
  const nodes = entries.map(({ key, entry, childCount }) => ({
    path: pathOf(key),
    ...(entry === undefined ? {} : { isKey: true }),
    ...(entry === undefined || entry.lease === 0 ? {} : { isLeased: true }),
    ...(childCount === 0 ? {} : { isDirectory: true }),
  }));
  return { nodes, more, revision };
}
