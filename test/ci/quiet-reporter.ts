import { appendFileSync, existsSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import {
  DefaultReporter,
  type SerializedError,
  type TestCase,
  type TestModule,
  type TestModuleState,
  type TestRunEndReason,
  type TestSpecification,
  type Vitest,
} from "vitest/node";

/** The interval of the progress lines in a pipe, in milliseconds. A terminal shows vitest's live summary. */
const PROGRESS_INTERVAL_MS = 30_000;

/**
 * Prints the progress of a run, and only the tests that fail. A failed run leaves a folder in `test-results`
 * with its errors, and with the logs of the servers that the failed files started.
 */
export default class QuietReporter extends DefaultReporter {
  #folder = "";
  #finished = 0;
  #progressTimer: NodeJS.Timeout | undefined;

  override onInit(vitest: Vitest): void {
    if (!process.env.FORCE_COLOR) removeColours(vitest.logger);
    super.onInit(vitest);
    const time = new Date().toISOString().slice(0, 19).replaceAll(":", "-");
    this.#folder = join(vitest.config.root, "test-results", `${time}-${process.pid}`);
    vitest.provide("resultsFolder", this.#folder);
  }

  override onTestRunStart(specifications: readonly TestSpecification[]): void {
    super.onTestRunStart(specifications);
    this.#finished = 0;
    if (this.isTTY) return;
    this.#progressTimer = setInterval(() => {
      const seconds = Math.round((performance.now() - this.start) / 1_000);
      this.log(`  ${this.#finished} of ${specifications.length} test files: ${seconds} s`);
    }, PROGRESS_INTERVAL_MS).unref();
  }

  protected override printTestModule(module: TestModule): void {
    if (module.state() === "failed") super.printTestModule(module);
  }

  protected override printTestCase(moduleState: TestModuleState, test: TestCase): void {
    if (test.result().state === "failed") super.printTestCase(moduleState, test);
  }

  override onTestModuleEnd(module: TestModule): void {
    super.onTestModuleEnd(module);
    if (module.state() === "failed") this.#keepErrorsOf(module);
    else
      rmSync(join(this.#folder, module.relativeModuleId.replaceAll("/", "_")), {
        recursive: true,
        force: true,
      });
    this.#finished++;
  }

  override onTestRunEnd(
    modules: readonly TestModule[],
    unhandledErrors: readonly SerializedError[],
    reason: TestRunEndReason,
  ): void {
    clearInterval(this.#progressTimer);
    super.onTestRunEnd(modules, unhandledErrors, reason);
    this.#keep("outside any test", unhandledErrors);
    if (existsSync(this.#report))
      this.log(`The errors and the nodes' logs are in ${this.relative(this.#folder)}`);
    else rmSync(this.#folder, { recursive: true, force: true });
  }

  get #report(): string {
    return join(this.#folder, "report.txt");
  }

  /** Writes at once, because vitest prints the details only at the end, which a killed run never reaches. */
  #keepErrorsOf(module: TestModule): void {
    const file = module.relativeModuleId;
    this.#keep(file, module.errors());
    for (const suite of module.children.allSuites())
      this.#keep(`${file} > ${suite.fullName}`, suite.errors());
    for (const test of module.children.allTests("failed")) {
      this.#keep(`${file} > ${test.fullName}`, test.result().errors ?? []);
    }
  }

  #keep(place: string, errors: readonly SerializedError[]): void {
    for (const error of errors) {
      mkdirSync(this.#folder, { recursive: true });
      appendFileSync(this.#report, stripVTControlCharacters(`FAIL ${place}\n${describe(error)}\n\n`));
    }
  }
}

/** Vitest writes colour codes into pipes and files too. */
function removeColours({ outputStream, errorStream }: Vitest["logger"]): void {
  for (const stream of [outputStream, errorStream]) {
    if ("isTTY" in stream && stream.isTTY) continue;
    const { write } = stream;
    stream.write = (chunk: unknown, ...rest: unknown[]) =>
      Reflect.apply(write, stream, [
        typeof chunk === "string" ? stripVTControlCharacters(chunk) : chunk,
        ...rest,
      ]);
  }
}

function describe({ name, message, stack = "", diff, cause }: SerializedError): string {
  // The stack of some errors, such as a test's timeout, lacks the message.
  const parts = [stack.includes(message) ? stack : `${name}: ${message}\n${stack}`];
  if (typeof diff === "string") parts.push(diff);
  if (cause)
    parts.push(`Caused by: ${cause.message === undefined ? JSON.stringify(cause) : describe(cause)}`);
  return parts.join("\n");
}
