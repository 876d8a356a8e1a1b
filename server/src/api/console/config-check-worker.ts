// The entry point of the thread in which config-check.ts validates a configuration.
import { parentPort, workerData } from "node:worker_threads";
import { compileSchema, formatIssue } from "@quorate/common/recipes/config-schema";
import type { ConfigCheck } from "./config-check.js";

async function problemsOf({ schema, documents, hasFlags }: ConfigCheck): Promise<string[]> {
  const problems: string[] = [];
  const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
  if (schema !== undefined) {
    try {
      problems.push(...(await compileSchema(JSON.parse(schema)))(documents).map(formatIssue));
    } catch (error) {
      problems.push(`the schema is not a valid JSON Schema: ${messageOf(error)}`);
    }
  }
  if (hasFlags) {
    const { MemoryStorage } = await import("@openfeature/flagd-core");
    const ignore = (): void => undefined;
    const quiet = { error: ignore, warn: ignore, info: ignore, debug: ignore };
    try {
      const storage = new MemoryStorage(quiet, { disableDynamicCodeGeneration: true });
      storage.setConfigurations(JSON.stringify(documents.flags), true);
    } catch (error) {
      problems.push(`flags: ${messageOf(error)}`);
    }
  }
  return problems;
}

parentPort?.postMessage(await problemsOf(workerData));
