import { BadArgument } from "../../arguments/bad-argument.js";
import { call, options } from "../../arguments/call.js";
import { positiveNumber, type Reader } from "../../arguments/readers.js";
import { bounds } from "../../bounds.js";
import { acquireOptions } from "../ownership/arguments.js";

/** Validates the number of parties, which is limited because one transaction admits them all. */
export const parties: Reader<number> = (given) => {
  const count = positiveNumber(given);
  if (count <= bounds.barrierPartiesMax) return count;
  throw new BadArgument(`expected ${bounds.barrierPartiesMax} at most, got ${count}`);
};

/** Argument validators for the methods of `Barrier`. */
export const barrierCalls = { leave: call("barrier.leave", options(acquireOptions)) };
