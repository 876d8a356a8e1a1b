import { existsSync } from "node:fs";
import { readFlags } from "./command-line.js";
import { readConfigurationFile } from "./configuration-file.js";
import { environmentVariable } from "./option.js";
import { type Given, optionsByName, optionValues } from "./option-values.js";
import { checkTogether, type ServerOptions } from "./server-options.js";
import { misspeltVariables, unlikelyValues } from "./warnings.js";

/**
 * Strips the quotes, spaces and Windows line endings that environment files often leave in values. Otherwise
 * a node would start on a new, empty data directory. An existing file with the literal name takes precedence.
 */
function meant(text: string): string {
  const trimmed = text.trim();
  const plain = /^(["'])(.*)\1$/s.exec(trimmed)?.[2] ?? trimmed;
  return plain !== text && text !== "" && existsSync(text) ? text : plain;
}

/**
 * Reads the server's options. In order of precedence: flags, environment variables, the configuration file,
 * defaults. Prints and exits for `--help` and `--version`. `warn` is called for likely mistakes.
 *
 * @throws ConfigurationError naming the invalid option and its source.
 */
export async function readOptions(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  warn?: (warning: string) => void,
): Promise<ServerOptions> {
  const flags = await readFlags(args, optionsByName);
  const configured = flags.get("config") ?? env.QUORATE_CONFIG;
  const path = configured === undefined ? undefined : meant(configured);
  const file = path === undefined ? undefined : readConfigurationFile(path, [...optionsByName.keys()]);

  const given = (name: string): Given | undefined => {
    const flag = flags.get(name);
    if (flag !== undefined) return { text: meant(flag) };
    const variable = environmentVariable(name);
    const inEnvironment = env[variable];
    if (inEnvironment !== undefined) return { text: meant(inEnvironment), source: variable };
    const inFile = file?.get(name);
    return inFile === undefined || path === undefined ? undefined : { text: meant(inFile), source: path };
  };
  const values = optionValues(given);
  checkTogether(values);
  for (const warning of [...misspeltVariables(env), ...unlikelyValues(given)]) warn?.(warning);
  return { ...values, unsafeSkipReadIndex: env.QUORATE_UNSAFE_TEST === "skip-read-index" };
}
