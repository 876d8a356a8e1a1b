// Loading yargs and fifty modules takes several times as long as a small check. So scripts/bundle.mjs bundles
// this file, which runs the usual forms of `check` and leaves all others, and all usage errors, to yargs.
import { parseArgs } from "node:util";
import { MEMORY_MIB } from "../checks/check-file.js";
import { type CheckArguments, runCheck } from "./check-run.js";

/** Runs `check` without yargs if possible. Returns false if the arguments need the full parser. */
export async function tryCheck(args: string[]): Promise<boolean> {
  const parsed = plainArguments(args);
  if (parsed !== undefined) await runCheck(parsed);
  return parsed !== undefined;
}

function plainArguments(args: string[]): CheckArguments | undefined {
  const text = { type: "string" } as const;
  const options = {
    model: text,
    initial: text,
    report: text,
    output: text,
    "time-limit": text,
    independent: { type: "boolean" },
  } as const;
  try {
    const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
    const { model, initial, report, output = "human", independent, "time-limit": seconds } = values;
    const [file, ...more] = positionals;
    // Leave extra positional arguments and quoted arguments to yargs, which parses them differently: it reads
    // `--independent false` as one option, and strips quotes.
    if (!file || more.length > 0 || args.some((word) => /(?:^|=)["']/.test(word))) return undefined;
    if (model === undefined || (output !== "human" && output !== "json")) return undefined;
    const defaults = {
      dialect: undefined,
      realtime: true,
      isolation: undefined,
      memory: MEMORY_MIB.standard,
    };
    return {
      ...defaults,
      file,
      more,
      model,
      initial,
      report,
      output,
      independent,
      "time-limit": seconds === undefined ? undefined : Number(seconds),
    };
  } catch {
    return undefined;
  }
}
