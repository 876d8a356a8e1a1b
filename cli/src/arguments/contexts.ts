import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { makeDirectory } from "#common/make-directory";
import { CONFIG_DIR, expandPlaceholder } from "#common/path-placeholders";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { writeAtomic } from "../files/atomic-write.ts";
import { textIn } from "../files/text.ts";
import type { Terminal } from "../terminal.ts";

/** Values of global options, usually for one cluster, keyed by their command-line names. */
export type Settings = Readonly<Record<string, string>>;

/** The saved contexts by name, and the name of the default context. */
export interface Contexts {
  readonly current: string | undefined;
  readonly contexts: Readonly<Record<string, Settings>>;
}

/**
 * Returns the path of the contexts file: `QUORATE_CONTEXTS` if set, otherwise `quorate/contexts.json` in the
 * user's configuration directory. Returns undefined if the user has no home directory.
 */
export function contextsPath(env: Terminal["env"]): string | undefined {
  if (env.QUORATE_CONTEXTS) return env.QUORATE_CONTEXTS;
  const home = env.HOME || env.USERPROFILE;
  const configuration = env.XDG_CONFIG_HOME || (home ? join(home, ".config") : undefined);
  return configuration === undefined ? undefined : join(configuration, "quorate", "contexts.json");
}

/**
 * Reads the contexts; without a file there are none.
 *
 * @throws CommandFailure (usage) when the file cannot be read or holds no contexts.
 */
export function readContexts(env: Terminal["env"]): Contexts {
  const path = contextsPath(env);
  if (path === undefined) return { current: undefined, contexts: {} };
  let text: string;
  try {
    text = textIn(readFileSync(path), path);
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") {
      return { current: undefined, contexts: {} };
    }
    if (error instanceof CommandFailure) throw error;
    throw unreadable(path, error instanceof Error ? error.message : String(error));
  }
  try {
    const { current, contexts } = JSON.parse(text);
    const named = Object.entries(contexts ?? {}).map(([name, settings]) => [name, settingsOf(settings)]);
    return {
      current: typeof current === "string" ? current : undefined,
      contexts: Object.fromEntries(named),
    };
  } catch (error) {
    throw unreadable(path, error instanceof Error ? error.message : String(error));
  }
}

/** Returns the settings with the directory of the contexts file in place of its placeholder. */
export function expandSettings(settings: Settings, env: Terminal["env"]): Settings {
  const directory = dirname(contextsPath(env) ?? "");
  return Object.fromEntries(
    Object.entries(settings).map(([name, text]) => [name, expandPlaceholder(text, CONFIG_DIR, directory)]),
  );
}

/** Writes the contexts atomically. */
export async function writeContexts(env: Terminal["env"], contexts: Contexts): Promise<void> {
  const path = contextsPath(env);
  if (path === undefined) {
    throw new CommandFailure(
      exitCode.usage,
      "there is no home directory in which to store contexts; specify a file with QUORATE_CONTEXTS",
    );
  }
  makeDirectory(dirname(path));
  await writeAtomic(path, (draft) =>
    writeFileSync(draft, `${JSON.stringify(contexts, undefined, 2)}\n`, { mode: 0o600 }),
  );
  // Every command loads this file, but few write contexts.
  if (hasToken(contexts)) (await import("../files/git-ignore.ts")).ignoreSecret(path);
}

/** Whether the file of these contexts is a secret. */
export function hasToken({ contexts }: Contexts): boolean {
  return Object.values(contexts).some(({ token }) => token !== undefined);
}

function settingsOf(settings: unknown): Settings {
  if (typeof settings !== "object" || settings === null) throw new Error("a context must be an object");
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)]));
}

function unreadable(path: string, why: string): CommandFailure {
  return new CommandFailure(
    exitCode.usage,
    `${path} is not a valid contexts file: ${why}; fix it or delete it`,
  );
}
