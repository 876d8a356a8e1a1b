import { optionsOf } from "../../arguments/option-reader.js";
import { callOptions } from "../../arguments/parameters.js";
import {
  abortSignal,
  bytesOrText,
  durationOrInfinity,
  listener,
  type Reader,
  textValue,
} from "../../arguments/readers.js";
import { mutationOptions } from "../../kv/option-readers.js";
import type {
  AcquireOptions,
  DetachedLockOptions,
  LockOptions,
  ReleaseRequestOptions,
  RunLockedOptions,
  RunOptions,
  WaitListener,
} from "./options.js";

export const acquireOptions = optionsOf<AcquireOptions>(callOptions.readers);
const onWait: Reader<() => void> = (value) => {
  const callback = listener<undefined>(value);
  return () => callback(undefined);
};
const waiting = { ...callOptions.readers, onWait };
export const campaignOptions = optionsOf<AcquireOptions & WaitListener>(waiting);
export const detachedLockOptions = optionsOf<DetachedLockOptions>({ ...waiting, value: bytesOrText });
export const lockOptions = optionsOf<LockOptions>({
  ...detachedLockOptions.readers,
  holdMaxMs: durationOrInfinity,
});
export const releaseRequestOptions = optionsOf<ReleaseRequestOptions>({
  ...mutationOptions.readers,
  note: textValue,
});
export const runOptions = optionsOf<RunOptions>({ signal: abortSignal, onFailure: listener });
export const runLockedOptions = optionsOf<RunLockedOptions>({ ...runOptions.readers, value: bytesOrText });
