// The entry point of the thread in which config-check.ts validates a configuration.
import { parentPort, workerData } from "node:worker_threads";
import { compileSchema, formatIssue } from "#common/recipes/config-schema";
import type { ConfigCheck } from "./config-check.ts";

async function problemsOf({ schema, documents, replacedFlags }: ConfigCheck): Promise<string[]> {
  const problems: string[] = [];
  const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
  if (schema !== undefined) {
    try {
      problems.push(...(await compileSchema(JSON.parse(schema)))(documents).map(formatIssue));
    } catch (error) {
      problems.push(`the schema is not a valid JSON Schema: ${messageOf(error)}`);
    }
  }
  if (replacedFlags !== undefined) {
    const { flagsProblem, hasValidFlags } = await import("#common/recipes/flag-rules");
    const problem = hasValidFlags(replacedFlags) ? flagsProblem(documents.flags) : undefined;
    if (problem !== undefined) problems.push(`flags: ${problem}`);
  }
  return problems;
}

void problemsOf(workerData).then((problems) => parentPort?.postMessage(problems));
