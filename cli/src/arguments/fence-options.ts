import type { MutationOptions } from "#sdk";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import type { Options } from "./option.ts";
import { wholeNumber } from "./whole-number.ts";

/** The options that specify the lock and fencing token that guard a write. job-fence.ts has their default. */
export const fenceOptions = {
  fenceKey: {
    type: "string",
    value: "KEY",
    completes: "key",
    describe:
      "Write only if this lock or election is held with --fence-token. In a job of `quorate lock` or the like, the default is the job's lock",
  },
  fenceToken: {
    type: "string",
    value: "TOKEN",
    describe: "The fencing token for --fence-key",
  },
  unfenced: {
    type: "boolean",
    describe: "In a job of `quorate lock` or the like, write even if the job's lock is not held",
  },
} as const satisfies Options;

/** The values of the fence options, which the user gave or a job inherited. */
export interface FenceArguments {
  readonly fenceKey?: string | undefined;
  readonly fenceToken?: string | undefined;
  /** Whether the lock has several holders at once. No option sets this: only a job's own fence can be shared. */
  readonly isFenceShared?: boolean | undefined;
}

/** Converts the fence options to SDK write options. Returns an empty object if no fence is given. */
export function readFence(argv: FenceArguments): Pick<MutationOptions, "fence"> {
  const { fenceKey: key, fenceToken, isFenceShared: shared } = argv;
  if (key === undefined && fenceToken === undefined) return {};
  const token = wholeNumber("fence-token", fenceToken, 1);
  if (key === undefined || token === undefined) {
    throw new CommandFailure(exitCode.usage, "--fence-key and --fence-token must be given together");
  }
  return { fence: { key, token, shared } };
}
