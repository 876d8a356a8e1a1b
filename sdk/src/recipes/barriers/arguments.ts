import { BadArgument } from "../../arguments/bad-argument.ts";
import { call, options } from "../../arguments/call.ts";
import { positiveNumber, type Reader } from "../../arguments/readers.ts";
import { bounds } from "../../bounds.ts";
import { acquireOptions } from "../ownership/arguments.ts";

/** Validates the number of parties, which is limited because one transaction admits them all. */
export const parties: Reader<number> = (given) => {
  const count = positiveNumber(given);
  if (count <= bounds.barrierPartiesMax) return count;
  throw new BadArgument(`expected ${bounds.barrierPartiesMax} at most, got ${count}`);
};

/** Argument validators for the methods of `Barrier`. */
export const barrierCalls = { leave: call("barrier.leave", options(acquireOptions)) };
