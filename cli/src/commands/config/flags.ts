import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import type { Terminal } from "../../terminal.js";

/**
 * Checks a change of the document `flags` in the configuration at `path`. An application's own document may
 * look like flagd's, so a resemblance causes only a warning, on the terminal `out`.
 *
 * @throws CommandFailure when flag providers would ignore the result, but use the present flags.
 */
export async function checkFlags(path: string, before: unknown, after: unknown, out?: Terminal) {
  if (after === undefined) return;
  const { flagsProblem, hasValidFlags } = await import("@quorate/common/recipes/flag-rules");
  const problem = flagsProblem(after);
  if (problem === undefined) return;
  if (hasValidFlags(before)) throw new CommandFailure(exitCode.failed, `${path}: flags: ${problem}`);
  const isSimilar = /"(?:flags|variants)":\{/.test(JSON.stringify(after));
  if (isSimilar) out?.error(`quorate: ${path}: an OpenFeature provider would ignore \`flags\`: ${problem}`);
}
