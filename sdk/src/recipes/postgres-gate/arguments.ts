import { BadArgument, unexpected } from "../../arguments/bad-argument.ts";
import { argument, call, options } from "../../arguments/call.ts";
import { optionsOf } from "../../arguments/option-reader.ts";
import { work } from "../../arguments/parameters.ts";
import { durationOrInfinity, listOf, type Reader } from "../../arguments/readers.ts";
import { propertyOf } from "../../errors/property.ts";
import { ownership, someLocks } from "../../kv/option-readers.ts";
import type { Ownership } from "../../kv/options.ts";
import type { GateOptions } from "./gated-transaction.ts";
import { isPoolOrConnection } from "./sql-connection.ts";

const database: Reader<unknown> = (given) => {
  if (isPoolOrConnection(given)) return given;
  if (typeof propertyOf(given, "query") !== "function") throw unexpected("a Pool of the package pg", given);
  throw new BadArgument(
    "this object may share its connection, so a rollback could undo the writes of other requests; pass the Pool itself, and replace a Client with new Pool({ max: 1 })",
  );
};

/** An ownership, with its signal if it has one. */
type GatedLock = Ownership & { readonly signal: AbortSignal | undefined };

const gatedLock: Reader<GatedLock> = (given) => {
  const signal = propertyOf(given, "signal");
  return { ...ownership(given), signal: signal instanceof AbortSignal ? signal : undefined };
};

const gatedLocks: Reader<GatedLock[]> = (given) => {
  const several = propertyOf(given, "locks") ?? given;
  return Array.isArray(several) ? someLocks(gatedLock)(several) : [gatedLock(given)];
};

const anything: Reader<unknown> = (given) => given;

/** Argument validators for `fenceGate`. */
export const fenceGateCalls = {
  check: call("fenceGate.check", argument("ownership", ownership), argument("rows", listOf(anything, 1))),
  transaction: call(
    "fenceGate.transaction",
    argument("database", database),
    argument("ownership", gatedLocks),
    work,
    options(optionsOf<GateOptions>({ idleTimeoutMs: durationOrInfinity })),
  ),
};
