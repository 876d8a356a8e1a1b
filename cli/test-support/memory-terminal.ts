import type { Terminal } from "../src/terminal.ts";

/** A terminal that records what is written. */
export interface MemoryTerminal extends Terminal {
  /** All of stdout so far. */
  stdout(): string;
  /** All of stderr so far. */
  stderr(): string;
}

/** A terminal for tests: not interactive, with `input` on stdin, and `env` as its whole environment. */
export function memoryTerminal(env: Terminal["env"] = {}, input: string | Uint8Array = ""): MemoryTerminal {
  const written: Uint8Array[] = [];
  const errors: string[] = [];
  const stdin = async function* (): AsyncGenerator<Uint8Array> {
    yield Buffer.from(input);
  };
  return {
    out: (data) => void written.push(Buffer.from(data)),
    ready: async () => undefined,
    flush: async () => undefined,
    closed: new AbortController().signal,
    error: (line) => void errors.push(`${line}\n`),
    input: stdin,
    readInput: async () => Buffer.from(input),
    canPrompt: false,
    isStderrTerminal: false,
    columns: undefined,
    rows: undefined,
    confirm: async () => undefined,
    promptSecret: async () => undefined,
    interactive: false,
    env,
    stdout: () => Buffer.concat(written).toString("utf8"),
    stderr: () => errors.join(""),
  };
}
