import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { CONFIG_DIR, DATA_DIR, expandPlaceholder } from "#common/path-placeholders";
import { readFlags } from "./command-line.ts";
import { readConfigurationFile } from "./configuration-file.ts";
import { environmentVariable } from "./option.ts";
import { type Given, optionsByName, optionValues } from "./option-values.ts";
import { checkTogether, type OperatorOptions, type ServerOptions } from "./server-options.ts";
import { misspeltVariables, unlikelyValues } from "./warnings.ts";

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

  const outsideFile = (name: string): Given | undefined => {
    const flag = flags.get(name);
    if (flag !== undefined) return { text: meant(flag) };
    const variable = environmentVariable(name);
    const inEnvironment = env[variable];
    return inEnvironment === undefined ? undefined : { text: meant(inEnvironment), source: variable };
  };
  const inFile = (name: string): Given | undefined => {
    const text = file?.get(name);
    if (text === undefined || path === undefined) return undefined;
    return { text: expandPlaceholder(meant(text), CONFIG_DIR, dirname(resolve(path))), source: path };
  };
  // Other paths in the file may depend on the data directory, so it is resolved first.
  const { dataDir } = optionValues((name) => outsideFile(name) ?? inFile(name));
  const withDataDir = (value: Given | undefined): Given | undefined =>
    value && { ...value, text: expandPlaceholder(value.text, DATA_DIR, dataDir) };
  const given = (name: string): Given | undefined => outsideFile(name) ?? withDataDir(inFile(name));
  const values = withoutNeedlessJoin(optionValues(given), warn);
  checkTogether(values);
  for (const warning of [...misspeltVariables(env), ...unlikelyValues(given)]) warn?.(warning);
  const auditsWithoutUsers = given("audit-log") !== undefined || values.rootTokenFile !== "";
  return {
    ...values,
    auditsWithoutUsers,
    unsafeSkipReadIndex: env.QUORATE_UNSAFE_TEST === "skip-read-index",
  };
}

/**
 * The runbooks give an empty node `--join`. One with `--auto-replace` joins without it, and must keep its
 * `--initial-cluster`: that is how the nodes recognize each other after the next loss of data.
 */
function withoutNeedlessJoin(options: OperatorOptions, warn?: (warning: string) => void): OperatorOptions {
  const { autoReplace, initialCluster, join } = options;
  if (autoReplace === "off" || initialCluster.length === 0 || join.length === 0) return options;
  warn?.("--join is ignored: with --auto-replace, the node finds its cluster through --initial-cluster");
  return { ...options, join: [] };
}
