import { optionsOf } from "../arguments/option-reader.ts";
import { callOptions } from "../arguments/parameters.ts";
import { historyId, listOf } from "../arguments/readers.ts";
import type { RaiseRevisionOptions } from "./cluster.ts";

/** Far more history IDs than the 64 that a cluster keeps. */
const CONTINUES_MAX = 1_024;

/** Validates the options of `raiseRevision`. */
export const raiseRevisionOptions = optionsOf<RaiseRevisionOptions>({
  ...callOptions.readers,
  continues: listOf(historyId, CONTINUES_MAX),
});
