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
import { join, resolve } from "node:path";
import { checkFile, MEMORY_MIB } from "../checks/check-file.ts";
import { InputError } from "../checks/input-error.ts";
import type { ModelChoice } from "../checks/model-choice.ts";
import { isModelName, MODELS } from "../checks/model-names.ts";
import { type CheckRequest, type Progress, textsOf } from "../checks/reading.ts";
import { reasonOf } from "../checks/reason.ts";
import type { CheckReport } from "../checks/report.ts";
import { isModulePath } from "../checks/user-module.ts";
import type { DialectName } from "../history/dialect.ts";
import type { Isolation } from "../transactions/isolation.ts";
import { EXIT_CODES } from "./exit-codes.ts";
import { ProgressLine } from "./progress-line.ts";

/** The argument for standard input. */
export const STDIN = "-";

export interface CheckArguments {
  readonly file: string;
  readonly more: string[] | undefined;
  readonly model: string;
  readonly initial: string | undefined;
  readonly dialect: DialectName | undefined;
  readonly independent: boolean | undefined;
  readonly realtime: boolean;
  readonly isolation: Isolation | undefined;
  readonly "time-limit": number | undefined;
  readonly memory: number;
  readonly report: string | undefined;
  readonly output: "human" | "json";
}

/** Prints the verdict, and sets the exit code. */
export async function runCheck(args: CheckArguments): Promise<void> {
  const progress = new ProgressLine(process.stderr);
  try {
    const report = await check(args, (current) => progress.show(wordsOf(current)));
    progress.end();
    console.log(args.output === "json" ? JSON.stringify(report) : report.explanation);
    if (args.output === "human") for (const note of report.notes ?? []) console.error(`note: ${note}`);
    process.exitCode = EXIT_CODES[report.verdict];
  } catch (error) {
    progress.end();
    if (!(error instanceof InputError)) throw error;
    // With several input files, the error message already includes the file name.
    const source = args.more?.length ? "" : `${args.file === STDIN ? "stdin" : args.file}: `;
    console.error(source + error.message);
    process.exitCode = EXIT_CODES.input;
  }
}

async function check(args: CheckArguments, progress: (progress: Progress) => void): Promise<CheckReport> {
  const { model, initial, dialect, independent, "time-limit": timeLimitS, memory } = args;
  if (timeLimitS !== undefined && !(timeLimitS > 0)) {
    throw new InputError("--time-limit: expected a number of seconds above 0");
  }
  if (!(memory >= MEMORY_MIB.min && memory <= MEMORY_MIB.max)) {
    throw new InputError(`--memory: expected ${MEMORY_MIB.min} to ${MEMORY_MIB.max} MiB`);
  }
  const choice = {
    ...modelOf(model),
    realtime: args.realtime,
    ...(args.isolation && { isolation: args.isolation }),
    ...(initial === undefined ? {} : { initial: parseInitial(initial) }),
  };
  if (args.realtime === false && model !== "list-append") {
    throw new InputError("--no-realtime: applies only to transactional models, such as list-append");
  }
  const { more: moreFiles = [] } = args;
  for (const file of [args.file, ...moreFiles])
    if (args.report !== undefined) requireWritable(args.report, file);
  const piped = moreFiles.find((file) => statSync(file, { throwIfNoEntry: false })?.isFile() === false);
  if (piped !== undefined)
    throw new InputError(`${piped}: expected a regular file; only the first may be a pipe`);
  const request = { model: choice, dialect, independent, moreFiles };
  const options = {
    timeLimitMs: timeLimitS === undefined ? undefined : timeLimitS * 1_000,
    memoryMib: memory,
    progress,
  };
  const checkAndReport = async (file: string): Promise<CheckReport> => {
    const report = await checkFile({ ...request, file }, options);
    if (args.report !== undefined) {
      const { renderCheck } = await import("../reports/page.ts");
      writeFileSync(
        args.report,
        renderCheck([args.file, ...moreFiles].join(", "), textsOf({ file, moreFiles }), report, dialect),
      );
    }
    return report;
  };
  const stream = streamOf(args.file);
  return stream === undefined
    ? checkAndReport(args.file)
    : withCopy(stream, options.timeLimitMs, checkAndReport);
}

/** Returns a stream if the input can be read only once: standard input, or a pipe such as `<(command)`. */
function streamOf(file: string): NodeJS.ReadableStream | undefined {
  if (file === STDIN) return process.stdin;
  const found = statSync(file, { throwIfNoEntry: false });
  return found === undefined || found.isFile() || found.isDirectory() ? undefined : createReadStream(file);
}

function modelOf(name: string): ModelChoice {
  if (isModelName(name)) return { name };
  if (isModulePath(name)) return { name: "custom", module: resolve(name) };
  throw new InputError(
    `--model: unknown model ${name}; expected a path such as ./model.mjs, or one of ${Object.keys(MODELS).join(", ")}`,
  );
}

/**
 * Copies the input to a file, since the check and the report each read it. Rejects with InputError if the
 * input does not end in time.
 */
async function withCopy<Result>(
  stream: NodeJS.ReadableStream,
  timeLimitMs: number | undefined,
  use: (file: CheckRequest["file"]) => Promise<Result>,
): Promise<Result> {
  const directory = mkdtempSync(join(tmpdir(), "quorate-check-"));
  try {
    const file = join(directory, "stdin");
    const { pipeline } = await import("node:stream/promises");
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
    throw new InputError(`--report: ${reasonOf(error)}`);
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

function wordsOf({ lines, decided, partitions, search }: Progress): string {
  const read = `read ${lines.toLocaleString("en")} lines`;
  if (partitions === 0) return read;
  const within =
    search && `; ${search.partition}: explained ${search.explained} of ${search.completed} operations`;
  return `${within ? "" : `${read}, `}decided ${decided} of ${partitions} partitions${within ?? ""}`;
}
