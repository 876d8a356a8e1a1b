import type { Ownership } from "#sdk";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { hasCode } from "../errors/has-code.ts";
import type { Terminal } from "../terminal.ts";
import type { ArgumentValue, Options } from "./option.ts";

type Input = Readonly<Record<string, ArgumentValue>>;

/** The variables that pass an ownership to a job. In nested jobs, the innermost replaces the others. */
export function fenceVariables({ key, token, shared }: Ownership): Record<string, string> {
  return { QUORATE_FENCING_TOKEN: String(token), QUORATE_FENCE: `${shared ? "shared:" : ""}${token}:${key}` };
}

/**
 * Runs a command. If it has the fence options and none is given, they default to the fence of the job in which
 * it runs.
 */
export async function runWithJobFence(
  options: Options | undefined,
  input: Input,
  terminal: Terminal,
  run: (input: Input) => Promise<void>,
): Promise<void> {
  const inherited = terminal.env.QUORATE_FENCE ?? "";
  const isExplicit = input.fenceKey !== undefined || input.fenceToken !== undefined;
  if (isExplicit && input.unfenced === true) {
    throw new CommandFailure(exitCode.usage, "--unfenced excludes --fence-key and --fence-token");
  }
  if (inherited === "" || options?.fenceKey === undefined || isExplicit || input.unfenced === true) {
    return run(input);
  }
  const [, shared, fenceToken, fenceKey] = /^(shared:)?([1-9]\d*):(.+)$/s.exec(inherited) ?? [];
  if (fenceKey === undefined) {
    throw new CommandFailure(
      exitCode.usage,
      "QUORATE_FENCE is not TOKEN:KEY, as `quorate lock` sets it: unset it",
    );
  }
  try {
    await run({ ...input, fenceKey, fenceToken, isFenceShared: shared !== undefined });
  } catch (error) {
    const isDenied = hasCode(error, "PERMISSION_DENIED");
    if (isDenied || hasCode(error, "FENCED")) {
      const needs = isDenied ? ", so it also needs the permission to list that lock" : "";
      terminal.error(
        `quorate: this write is fenced by ${fenceKey}, the lock of the job that started it${needs}. If it does not depend on that lock, as in a daemon or on another cluster, pass --unfenced or unset QUORATE_FENCE`,
      );
    }
    throw error;
  }
}
