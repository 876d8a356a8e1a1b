import { parseArgs } from "node:util";
import { MEMORY_MIB } from "../checks/check-file.ts";
import { DIALECT_NAMES } from "../history/dialect.ts";
import { ISOLATION_LEVELS } from "../transactions/isolation.ts";
import type { CheckArguments } from "./check-run.ts";

/** The options of `check`, as yargs defines them. */
export const CHECK_OPTIONS = {
  model: {
    type: "string",
    demandOption: true,
    describe: "One of the models below, or a module that exports init and step",
  },
  initial: { type: "string", describe: "Initial state of the objects, as JSON" },
  dialect: {
    choices: DIALECT_NAMES,
    describe:
      "File format: JSON Lines, a JSON array, EDN or a Jepsen log (default: detected from the first line)",
  },
  independent: {
    type: "boolean",
    describe: "Values are [key, value], as jepsen.independent writes them",
  },
  isolation: {
    choices: ISOLATION_LEVELS,
    describe: "For list-append: the isolation level to check (default: strict-serializable)",
  },
  realtime: {
    type: "boolean",
    default: true,
    describe: "--no-realtime is the same as --isolation serializable",
  },
  "time-limit": {
    type: "number",
    describe: "Seconds after which the verdict is unknown (default: no limit)",
  },
  memory: {
    type: "number",
    default: MEMORY_MIB.standard,
    describe: "Memory limit in MiB, above which the verdict is unknown",
  },
  report: { type: "string", describe: "Write an HTML report to this file" },
  output: {
    choices: ["human", "json"],
    default: "human",
    describe: "Format",
  },
} as const;

/**
 * Parses the arguments after `check` without yargs, which takes longer to load than most checks take. Returns
 * undefined unless they are plainly valid, so that yargs handles help, errors and rarer spellings.
 */
export function plainArguments(args: string[]): CheckArguments | undefined {
  const parsed = parse(args);
  const [file, ...more] = parsed?.positionals ?? [];
  // yargs takes `true` or `false` after a flag as its value.
  if (parsed === undefined || file === undefined || args.includes("true") || args.includes("false"))
    return undefined;
  const values: Readonly<Record<string, unknown>> = parsed.values;
  const text = (name: string): string | undefined => values[name]?.toString();
  const model = text("model");
  const dialect = DIALECT_NAMES.find((name) => name === values.dialect);
  const isolation = ISOLATION_LEVELS.find((level) => level === values.isolation);
  const output = CHECK_OPTIONS.output.choices.find(
    (format) => format === (values.output ?? CHECK_OPTIONS.output.default),
  );
  if (
    model === undefined ||
    output === undefined ||
    dialect !== values.dialect ||
    isolation !== values.isolation
  )
    return undefined;
  return {
    file,
    more,
    model,
    dialect,
    isolation,
    output,
    initial: text("initial"),
    report: text("report"),
    independent: values.independent === undefined ? undefined : values.independent === true,
    realtime: values.realtime !== false,
    "time-limit": values["time-limit"] === undefined ? undefined : Number(values["time-limit"]),
    memory: Number(values.memory ?? CHECK_OPTIONS.memory.default),
  };
}

function parse(args: string[]): ReturnType<typeof parseArgs> | undefined {
  const options = Object.entries(CHECK_OPTIONS).map(([name, option]) => {
    return [name, { type: "type" in option && option.type === "boolean" ? "boolean" : "string" }] as const;
  });
  try {
    return parseArgs({
      args,
      options: Object.fromEntries(options),
      allowPositionals: true,
      allowNegative: true,
    });
  } catch {
    return undefined;
  }
}
