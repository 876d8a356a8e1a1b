import {
  closeSync,
  createReadStream,
  createWriteStream,
  fstatSync,
  mkdtempSync,
  openSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import type { CommandModule } from "yargs";
import { checkFile, MEMORY_MIB } from "../checks/check-file.js";
import { InputError } from "../checks/input-error.js";
import { isModelName, MODELS } from "../checks/model-choice.js";
import type { CheckRequest, Progress } from "../checks/reading.js";
import type { CheckReport } from "../checks/report.js";
import { DIALECT_NAMES, type DialectName } from "../history/dialect.js";
import { renderReport } from "../reports/page.js";
import { readRecord } from "../reports/run-record.js";
import { EXIT_CODES } from "./exit-codes.js";
import { ProgressLine } from "./progress-line.js";

/** The argument for standard input. */
const STDIN = "-";

interface CheckArguments {
  readonly file: string;
  readonly model: string;
  readonly initial: string | undefined;
  readonly dialect: DialectName | undefined;
  readonly independent: boolean | undefined;
  readonly realtime: boolean;
  readonly "time-limit": number | undefined;
  readonly memory: number;
  readonly report: string | undefined;
  readonly output: "human" | "json";
}

/** `quorate-jepsen check`: the verdict on a history file. */
export const checkCommand: CommandModule<object, CheckArguments> = {
  command: "check <file>",
  describe: "Check a history file from any system for linearizability",
  builder: (yargs) =>
    yargs
      .positional("file", {
        type: "string",
        demandOption: true,
        describe: "The history; - for stdin",
        // yargs passes a lone dash as an empty string.
        coerce: (file: string) => (file === "" ? STDIN : file),
      })
      .option("model", {
        choices: Object.keys(MODELS),
        demandOption: true,
        describe: "The data type that the history operates on",
      })
      .option("initial", { type: "string", describe: "Initial state of the objects, as JSON" })
      .option("dialect", {
        choices: DIALECT_NAMES,
        describe: "File format: JSON Lines, EDN or a Jepsen log (default: detected from the first line)",
      })
      .option("independent", {
        type: "boolean",
        describe: "Values are [key, value], as jepsen.independent writes them",
      })
      .option("realtime", {
        type: "boolean",
        default: true,
        describe:
          "Require real-time order (strict serializability); --no-realtime checks plain serializability",
      })
      .option("time-limit", {
        type: "number",
        describe: "Seconds after which the verdict is unknown (default: no limit)",
      })
      .option("memory", {
        type: "number",
        default: MEMORY_MIB.standard,
        describe: "Memory limit in MiB, above which the verdict is unknown",
      })
      .option("report", { type: "string", describe: "Write an HTML report to this file" })
      .option("output", {
        choices: ["human", "json"] as const,
        default: "human" as const,
        describe: "Format",
      })
      .example("$0 check --model register history.jsonl", "Print the verdict: ok, illegal or unknown")
      .example("$0 check --model cas-register --independent history.edn", "a Jepsen history")
      .example(
        "$0 check --model register history.jsonl --report report.html",
        "Also write a report that explains the verdict",
      )
      .example("$0 check --model list-append history.edn", "transactions in Elle's format")
      .example("$0 check --model semaphore --initial 3 - < history.jsonl", "three permits")
      .epilogue(
        `Models and their functions:\n${Object.entries(MODELS)
          .map(([name, words]) => `  ${name.padEnd(14)}  ${words}`)
          .join("\n")}\n\n` +
          'In JSON, each line is an event: {"process": 0, "type": "invoke", "f": "write", "key": "a", "value": 1}, with type\n' +
          "invoke, ok, fail (did not happen) or info (unknown outcome); key and time are optional. In EDN, the same\nfields. The order of events is that of the file.\n\nExit codes: 0 ok, 1 illegal, 2 unknown, 3 input error, 4 the checker failed. A history in which nothing completed is never ok.",
      ),
  handler: async (args) => {
    const progress = new ProgressLine(process.stderr);
    try {
      const report = await check(args, (latest) => progress.show(wordsOf(latest)));
      progress.end();
      console.log(args.output === "json" ? JSON.stringify(report) : report.explanation);
      process.exitCode = EXIT_CODES[report.verdict];
    } catch (error) {
      progress.end();
      if (!(error instanceof InputError)) throw error;
      console.error(`${args.file === STDIN ? "stdin" : args.file}: ${error.message}`);
      process.exitCode = EXIT_CODES.input;
    }
  },
};

async function check(args: CheckArguments, progress: (progress: Progress) => void): Promise<CheckReport> {
  const { model, initial, dialect, independent, "time-limit": timeLimitS, memory } = args;
  if (timeLimitS !== undefined && !(timeLimitS > 0)) {
    throw new InputError("--time-limit: expected a number of seconds above 0");
  }
  if (!(memory >= MEMORY_MIB.min && memory <= MEMORY_MIB.max)) {
    throw new InputError(`--memory: expected ${MEMORY_MIB.min} to ${MEMORY_MIB.max} MiB`);
  }
  if (!isModelName(model)) throw new InputError(`--model: unknown model ${model}`);
  const choice = {
    name: model,
    realtime: args.realtime,
    ...(initial === undefined ? {} : { initial: parseInitial(initial) }),
  };
  if (args.realtime === false && model !== "list-append") {
    throw new InputError("--no-realtime: applies only to transactional models, such as list-append");
  }
  if (args.report !== undefined) requireWritable(args.report, args.file);
  const request = { model: choice, dialect, independent };
  const options = {
    timeLimitMs: timeLimitS === undefined ? undefined : timeLimitS * 1_000,
    memoryMib: memory,
    progress,
  };
  const checkAndReport = async (file: string): Promise<CheckReport> => {
    const report = await checkFile({ ...request, file }, options);
    if (args.report !== undefined) writeFileSync(args.report, pageOf(args.file, file, report, dialect));
    return report;
  };
  const stream = streamOf(args.file);
  return stream === undefined
    ? checkAndReport(args.file)
    : withCopy(stream, options.timeLimitMs, checkAndReport);
}

/** Input that can be read only once: standard input, or a pipe, such as a shell creates for `<(command)`. */
function streamOf(file: string): NodeJS.ReadableStream | undefined {
  if (file === STDIN) return process.stdin;
  const found = statSync(file, { throwIfNoEntry: false });
  return found === undefined || found.isFile() || found.isDirectory() ? undefined : createReadStream(file);
}

function pageOf(title: string, file: string, check: CheckReport, dialect: DialectName | undefined): string {
  const { verdict, model, operations, indeterminate, partitions, explanation } = check;
  return renderReport({
    title,
    verdict,
    check,
    reasons: verdict === "ok" ? [] : [explanation],
    facts: {
      Model: model,
      Operations: `${operations}, ${indeterminate} of them with an unknown outcome, on ${partitions} objects`,
    },
    // A history from elsewhere has no log of faults.
    record: readRecord(file, undefined, dialect),
  });
}

/**
 * Copies the input to a file, since each thread reads it separately. Rejects with InputError if the input
 * does not end in time.
 */
async function withCopy<Result>(
  stream: NodeJS.ReadableStream,
  timeLimitMs: number | undefined,
  use: (file: CheckRequest["file"]) => Promise<Result>,
): Promise<Result> {
  const directory = mkdtempSync(join(tmpdir(), "quorate-check-"));
  try {
    const file = join(directory, "stdin");
    const late = timeLimitMs === undefined ? undefined : AbortSignal.timeout(timeLimitMs);
    try {
      await pipeline(stream, createWriteStream(file), { signal: late });
    } catch (error) {
      if (late?.aborted) throw new InputError("--time-limit: the time ran out before the end of the input");
      throw error;
    }
    return await use(file);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/**
 * Makes sure, before a possibly long check, that the report can be written and would not overwrite the
 * history.
 */
function requireWritable(path: string, history: string): void {
  let report: number;
  try {
    report = openSync(path, "a");
  } catch (error) {
    throw new InputError(`--report: ${error instanceof Error ? error.message : error}`);
  }
  const { dev, ino } = fstatSync(report);
  closeSync(report);
  const read = history === STDIN ? undefined : statSync(history, { throwIfNoEntry: false });
  if (read?.ino === ino && read.dev === dev) {
    throw new InputError("--report: that path is the history file, which the report would overwrite");
  }
}

function parseInitial(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new InputError(`--initial: expected JSON, found ${text}`);
  }
}

function wordsOf({ lines, decided, partitions }: Progress): string {
  const read = `read ${lines.toLocaleString("en")} lines`;
  return partitions === 0 ? read : `${read}, decided ${decided} of ${partitions} partitions`;
}
