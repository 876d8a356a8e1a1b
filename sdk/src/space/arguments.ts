import { argument, call, options } from "../arguments/call.ts";
import { optionsOf } from "../arguments/option-reader.ts";
import { callOptions, path } from "../arguments/parameters.ts";
import { positiveNumber, text, wholeNumber } from "../arguments/readers.ts";
import { mutationOptions } from "../kv/option-readers.ts";
import type { ListNamesOptions, QuotaLimits } from "./space.ts";

const quotaLimits = optionsOf<QuotaLimits>({ keysMax: wholeNumber, bytesMax: wholeNumber });

/** Validates the options of `listNames`. */
export const listNamesOptions = optionsOf<ListNamesOptions>({
  ...callOptions.readers,
  after: text,
  limit: positiveNumber,
});

/** Argument validators for `client.quota`. */
export const quotaCalls = {
  set: call("quota.set", path, argument("limits", quotaLimits), options(mutationOptions)),
  get: call("quota.get", path, options(callOptions)),
  list: call("quota.list", options(callOptions)),
  delete: call("quota.delete", path, options(mutationOptions)),
};
