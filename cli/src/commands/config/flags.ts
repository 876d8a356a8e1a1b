import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import type { Terminal } from "../../terminal.ts";

/**
 * Checks a change of the document `flags` in the configuration at `path`. An application's own document may
 * look like flagd's, so a resemblance causes only a warning, on the terminal `out`.
 *
 * @throws CommandFailure when flag providers would ignore the result, but use the present flags.
 */
export async function checkFlags(path: string, before: unknown, after: unknown, out?: Terminal) {
  if (after === undefined) return;
  const { flagsProblem, hasValidFlags } = await import("#common/recipes/flag-rules");
  const problem = flagsProblem(after);
  if (problem === undefined) return;
  if (hasValidFlags(before)) throw new CommandFailure(exitCode.failed, `${path}: flags: ${problem}`);
  const isSimilar = /"(?:flags|variants)":\{/.test(JSON.stringify(after));
  if (isSimilar) out?.error(`quorate: ${path}: an OpenFeature provider would ignore \`flags\`: ${problem}`);
}
