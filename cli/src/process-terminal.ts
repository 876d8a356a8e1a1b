import { isatty } from "node:tty";
import { CommandFailure } from "./errors/command-failure.ts";
import { exitCode, signalExitCode } from "./errors/exit-code.ts";
import { drained } from "./files/drained.ts";
import { readToEnd } from "./files/read-input.ts";
import { interruptions } from "./signals/interruption.ts";
import type { Terminal } from "./terminal.ts";

/** Creates a Terminal backed by the standard streams of this process. */
export function processTerminal(): Terminal {
  const closing = new AbortController();
  let failure: CommandFailure | undefined;
  // Tracks whether there is output to flush: even an empty write fails on a full device or a closed terminal.
  let printed = false;
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    failure ??= outputFailure(error);
    closing.abort(failure);
  });
  // Ignore errors on stderr, since they cannot be reported. The exit code still shows the outcome.
  process.stderr.on("error", () => {});
  return {
    out(data) {
      if (failure !== undefined) throw failure;
      if (data.length === 0) return;
      printed = true;
      process.stdout.write(data);
    },
    ready: () => drained(process.stdout, closing.signal, ...interruptions()),
    async flush() {
      if (process.stderr.writableLength > 0)
        await new Promise((resolve) => process.stderr.write("", resolve));
      if (!printed) return;
      // This write's callback runs after any error events from earlier writes.
      await new Promise<void>((resolve) => process.stdout.write("", () => setImmediate(resolve)));
      if (failure !== undefined) throw failure;
    },
    closed: closing.signal,
    error: (line) => void process.stderr.write(`${line}\n`),
    input: () => process.stdin,
    readInput: () => readToEnd(process.stdin, "stdin"),
    // Avoid process.stdin.isTTY, which would create a stream that few commands read.
    canPrompt: isatty(0),
    confirm: async (question) => {
      if (!isatty(0)) return undefined;
      const { createInterface } = await import("node:readline/promises");
      const reader = createInterface({ input: process.stdin, output: process.stderr });
      try {
        // Ctrl-D closes the prompt without an answer, which counts as no.
        const closed = new Promise<string>((resolve) => reader.once("close", () => resolve("")));
        return /^\s*y(es)?\s*$/i.test(await Promise.race([reader.question(`${question} [y/N] `), closed]));
      } finally {
        reader.close();
      }
    },
    promptSecret: async (question) => {
      if (!isatty(0)) return undefined;
      const { createInterface } = await import("node:readline/promises");
      const { Writable } = await import("node:stream");
      // Discard readline's echo, so that the secret is not displayed.
      const output = new Writable({ write: (_chunk, _encoding, done) => done() });
      const reader = createInterface({ input: process.stdin, output, terminal: true });
      process.stderr.write(`${question}: `);
      try {
        // Ctrl-C and Ctrl-D close the prompt without an answer.
        const closed = new Promise<undefined>((resolve) => reader.once("close", () => resolve(undefined)));
        return await Promise.race([reader.question(""), closed]);
      } finally {
        reader.close();
        process.stderr.write("\n");
      }
    },
    interactive: process.stdout.isTTY === true,
    // A getter, since the window can be resized. A terminal without a size reports 0.
    get columns() {
      return process.stdout.columns || undefined;
    },
    get rows() {
      return process.stdout.rows || undefined;
    },
    isStderrTerminal: process.stderr.isTTY === true,
    env: process.env,
  };
}

/**
 * Converts a stdout error to a command failure. If the reader closed the pipe early (`quorate ls | head -1`),
 * the command exits silently with the SIGPIPE exit code, like other Unix tools.
 */
function outputFailure(error: NodeJS.ErrnoException): CommandFailure {
  if (error.code === "EPIPE") return new CommandFailure(signalExitCode("SIGPIPE"), "", { cause: error });
  return new CommandFailure(exitCode.output, `stdout cannot be written: ${error.message}`, { cause: error });
}
