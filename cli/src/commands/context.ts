import { resolve } from "node:path";
import {
  type Contexts,
  contextsPath,
  expandSettings,
  readContexts,
  type Settings,
  writeContexts,
} from "../arguments/contexts.ts";
import {
  contextualOptions,
  environmentVariable,
  globalOptions,
  readGlobalOptions,
} from "../arguments/global-options.ts";
import { type ArgumentValue, flagOf } from "../arguments/option.ts";
import type { CommandGroup } from "../command.ts";
import { defineCommand } from "../command.ts";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { textIn } from "../files/text.ts";
import { tableLines } from "../output/table.ts";
import type { Terminal } from "../terminal.ts";

const name = { describe: "Its name", required: true } as const;
const existing = { ...name, completes: "context" } as const;

const list = defineCommand({
  name: "context list",
  keepsContexts: true,
  summary: "Show the contexts; a star marks the one in use",
  examples: [["quorate context list", "Show each context's name, endpoints and other options"]],
  async run(_, { terminal, output }) {
    const { current, contexts: kept } = readContexts(terminal.env);
    const contexts = Object.fromEntries(
      Object.entries(kept).map(([each, settings]) => [each, withoutSecret(settings)]),
    );
    const rows = Object.entries(contexts).map(([each, { endpoints = "-", ...others }]) => [
      `${each === current ? "*" : " "} ${each}`,
      endpoints,
      Object.entries(others)
        .map(([option, value]) => `--${option} ${value}`)
        .join(" "),
    ]);
    const columns = ["  NAME", "ENDPOINTS", "OPTIONS"].map(
      (heading) => ({ heading, align: "left" }) as const,
    );
    output.document(
      { current: current ?? null, contexts },
      () => `${tableLines(columns, rows).join("\n")}\n`,
      Object.entries(contexts).map(([each, settings]) => ({
        name: each,
        current: each === current,
        ...settings,
      })),
    );
  },
});

const set = defineCommand({
  name: "context set",
  keepsContexts: true,
  summary: "Save the given global options under a name",
  details:
    "An existing context keeps the options that you do not give. Contexts are stored in ~/.config/quorate/contexts.json, or in the file that QUORATE_CONTEXTS names. `--token -` prompts for the token, or reads it from stdin, so that other users of the machine cannot see it.",
  positionals: { name },
  options: {
    unset: {
      type: "string",
      value: "OPTION",
      multiple: true,
      describe: "An option to remove from the context, such as token; repeatable",
    },
  },
  examples: [
    ["quorate context set production --endpoints q1,q2,q3 --timeout 10s", "Save a cluster under a name"],
  ],
  async run(argv, { terminal, output }) {
    const typed: Readonly<Record<string, ArgumentValue>> = argv;
    const given = typed.token === "-" ? { ...typed, token: await readToken(terminal) } : typed;
    const changes = contextualOptions.flatMap((option) => {
      const value = given[option];
      return typeof value === "string" ? [[flagOf(option), keptValue(option, value)] as const] : [];
    });
    const { unset = [] } = argv;
    const unknown = unset.find((flag) => !contextualOptions.some((option) => flagOf(option) === flag));
    if (unknown !== undefined) {
      const flags = contextualOptions.map(flagOf).join(", ");
      throw new CommandFailure(exitCode.usage, `--unset: "${unknown}" is not one of ${flags}`);
    }
    if (changes.length + unset.length === 0) {
      throw new CommandFailure(
        exitCode.usage,
        "context set: specify --endpoints or another global option to save",
      );
    }
    const { current, contexts } = readContexts(terminal.env);
    if (unset.length > 0) known(argv.name, { current, contexts });
    const kept = Object.entries(contexts[argv.name] ?? {}).filter(([flag]) => !unset.includes(flag));
    const settings = Object.fromEntries([...kept, ...changes]);
    checkSettings(expandSettings(settings, terminal.env));
    await writeContexts(terminal.env, { current, contexts: { ...contexts, [argv.name]: settings } });
    const earlier = contexts[argv.name];
    if (
      earlier?.token !== undefined &&
      settings.token === earlier.token &&
      settings.endpoints !== earlier.endpoints
    )
      terminal.error(
        "note: the context keeps its token. If these endpoints are another cluster's, pass --unset token",
      );
    output.document(
      { name: argv.name, ...withoutSecret(settings) },
      () =>
        `saved the context ${argv.name} in ${contextsPath(terminal.env)}; \`quorate context use ${argv.name}\` makes it the default\n`,
    );
  },
});

/** Validates the settings together, which would otherwise fail at every later use. */
function checkSettings(settings: Settings): void {
  readGlobalOptions(
    Object.fromEntries(contextualOptions.map((option) => [option, settings[flagOf(option)]])),
    {},
  );
}

const use = defineCommand({
  name: "context use",
  keepsContexts: true,
  summary: "Set the default context, which supplies any options that you omit",
  positionals: { name: existing },
  examples: [["quorate context use production", "Use the production context for later commands"]],
  async run(argv, { terminal, output }) {
    const contexts = known(argv.name, readContexts(terminal.env));
    await writeContexts(terminal.env, { ...contexts, current: argv.name });
    const alone = `to select it for one shell only: export ${environmentVariable("context")}=${argv.name}`;
    output.document(
      { current: argv.name },
      () => `${argv.name} is now the default context in all your shells; ${alone}\n`,
    );
    const settings = contexts.contexts[argv.name] ?? {};
    const before = [
      ...contextualOptions.filter((option) => settings[flagOf(option)] !== undefined),
      "context",
    ]
      .map(environmentVariable)
      .filter((variable) => terminal.env[variable] && terminal.env[variable] !== argv.name);
    if (before.length > 0) {
      terminal.error(
        `quorate: ${before.join(", ")} in the environment overrides the context: unset it first`,
      );
    }
  },
});

const remove = defineCommand({
  name: "context remove",
  keepsContexts: true,
  summary: "Delete a context",
  positionals: { name: existing },
  examples: [["quorate context remove staging", "Delete a context without affecting its cluster"]],
  async run(argv, { terminal, output }) {
    const { current, contexts } = known(argv.name, readContexts(terminal.env));
    const rest = Object.entries(contexts).filter(([each]) => each !== argv.name);
    await writeContexts(terminal.env, {
      current: current === argv.name ? undefined : current,
      contexts: Object.fromEntries(rest),
    });
    output.document({ removed: argv.name }, () => `deleted the context ${argv.name}\n`);
  },
});

async function readToken(terminal: Terminal): Promise<string> {
  const text = terminal.canPrompt
    ? await terminal.promptSecret("Token")
    : textIn(Buffer.from(await terminal.readInput()), "stdin");
  return text?.trim() ?? "";
}

/** A context can be used from any directory, so file paths are stored as absolute. */
function keptValue(option: (typeof contextualOptions)[number], value: string): string {
  const isFile = "completes" in globalOptions[option] && value !== "system";
  return isFile ? resolve(value) : value;
}

/** The settings with secrets hidden, for display. The contexts file stores the real token. */
function withoutSecret(settings: Settings): Settings {
  return settings.token === undefined ? settings : { ...settings, token: "(hidden)" };
}

function known(wanted: string, contexts: Contexts): Contexts {
  if (Object.hasOwn(contexts.contexts, wanted)) return contexts;
  throw new CommandFailure(
    exitCode.failed,
    `there is no context "${wanted}"; \`quorate context list\` lists all contexts`,
  );
}

/** `quorate context …`: manages named connection settings. */
export const context: CommandGroup = {
  name: "context",
  summary: "Save connection options for clusters, and choose the default",
  commands: [list, set, use, remove],
  examples: [
    ["quorate context set production --endpoints q1,q2,q3", "Save a cluster's endpoints"],
    ["quorate context use production", "Make that context the default"],
    ["quorate status --context staging", "Use another context for one command"],
  ],
};
