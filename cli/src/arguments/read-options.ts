import type { ReadOptions } from "#sdk";
import type { ArgumentsOf, Options } from "./option.ts";
import { wholeNumber } from "./whole-number.ts";

/** The options of a read. */
export const readOptions = {
  consistency: {
    type: "string",
    value: "LEVEL",
    choices: ["linearizable", "serializable"],
    default: "linearizable",
    describe: "Read consistency; a serializable read needs no quorum, but may return stale data",
  },
  revision: { type: "string", value: "REVISION", describe: "Read as of this revision" },
  minRevision: {
    type: "string",
    value: "REVISION",
    describe: "Wait until the node has reached this revision (serializable reads only)",
  },
} as const satisfies Options;

/** Converts the arguments to SDK read options. */
export function readOf(argv: ArgumentsOf<Record<never, never>, typeof readOptions>): ReadOptions {
  const revision = wholeNumber("revision", argv.revision, 1);
  const minRevision = wholeNumber("min-revision", argv.minRevision, 1);
  return {
    consistency: argv.consistency,
    ...(revision === undefined ? {} : { revision }),
    ...(minRevision === undefined ? {} : { minRevision }),
  };
}
