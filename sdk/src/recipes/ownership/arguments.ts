import { optionsOf } from "../../arguments/option-reader.ts";
import { callOptions } from "../../arguments/parameters.ts";
import {
  abortSignal,
  bytesOrText,
  durationOrInfinity,
  listener,
  type Reader,
  textValue,
} from "../../arguments/readers.ts";
import { mutationOptions } from "../../kv/option-readers.ts";
import type {
  AcquireOptions,
  DetachedLockOptions,
  LockOptions,
  ReleaseRequestOptions,
  RunLockedOptions,
  RunOptions,
  WaitListener,
} from "./options.ts";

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
