import { optionsOf } from "../arguments/option-reader.js";
import { callOptions } from "../arguments/parameters.js";
import { historyId, listOf } from "../arguments/readers.js";
import type { RaiseRevisionOptions } from "./cluster.js";

/** Far more history IDs than the 64 that a cluster keeps. */
const CONTINUES_MAX = 1_024;

/** Validates the options of `raiseRevision`. */
export const raiseRevisionOptions = optionsOf<RaiseRevisionOptions>({
  ...callOptions.readers,
  continues: listOf(historyId, CONTINUES_MAX),
});
