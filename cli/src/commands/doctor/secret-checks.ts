import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Finding, sentence } from "#common/health/finding";
import { readableSecretsWarnings } from "#common/health/secret-warnings";
import { readableSecrets } from "#common/readable-secrets";
import { contextsPath, hasToken, readContexts } from "../../arguments/contexts.ts";
import type { GlobalOptions } from "../../arguments/global-options.ts";
import type { Terminal } from "../../terminal.ts";
import { adminFolderInUse } from "../init/admin-in-use.ts";
import { entriesOf, secretsIn } from "../init/folder-secrets.ts";
import { CONFIGURATION_FILE } from "../init/layout.ts";

/** Reports the secrets on this machine that the caller uses or keeps, and that every user can read. */
export async function localSecretFindings(options: GlobalOptions, env: Terminal["env"]): Promise<Finding[]> {
  const files = await readableSecrets([...options.secretFiles, ...secretsOfContexts(env)]);
  return readableSecretsWarnings(files).map(({ check, problem, advice }) => ({
    severity: "note",
    check,
    node: null,
    problem: `where this command runs, ${problem}`,
    advice: sentence(advice),
  }));
}

/** After `quorate init`, the contexts are next to the CAs' keys, and the nodes' folders are one level up. */
function secretsOfContexts(env: Terminal["env"]): string[] {
  const path = contextsPath(env);
  if (path === undefined) return [];
  const own = hasToken(readContexts(env)) ? [path] : [];
  const admin = adminFolderInUse(env);
  if (admin === undefined) return own;
  const nodes = entriesOf(join(admin, "..")).filter((folder) => existsSync(join(folder, CONFIGURATION_FILE)));
  return [...own, ...[admin, ...nodes].flatMap(secretsIn)];
}
