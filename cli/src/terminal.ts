/** A command's input and output streams. Tests substitute an in-memory implementation. */
export interface Terminal {
  /**
   * Writes to stdout. The terminal that a command gets escapes the control characters of text, but not of bytes.
   * @throws CommandFailure when stdout is closed, so that the command stops printing.
   */
  out(data: string | Uint8Array): void;
  /**
   * Waits until the reader of stdout can take more, has gone, or the command is interrupted. Never rejects.
   * A loop that prints must wait for this, or its output piles up in memory.
   */
  ready(): Promise<void>;
  /**
   * Waits until all output has been written to stdout and stderr.
   * @throws CommandFailure if a write failed.
   */
  flush(): Promise<void>;
  /** Aborted when stdout is closed or fails, with the CommandFailure as its reason. */
  readonly closed: AbortSignal;
  /** Writes one line to stderr. */
  error(line: string): void;
  /** Reads stdin in chunks. @throws CommandFailure if stdin is unavailable, as inside `quorate shell`. */
  input(): AsyncIterable<Uint8Array>;
  /** Reads stdin to its end. @throws CommandFailure (usage) when it is longer than any request could be. */
  readInput(): Promise<Uint8Array>;
  /** Whether stdin is a terminal, so that the user can be prompted. */
  readonly canPrompt: boolean;
  /** Prompts for a yes or no; undefined if stdin is not a terminal. */
  confirm(question: string): Promise<boolean | undefined>;
  /** Prompts for a secret without echo; undefined if stdin is not a terminal, or the prompt is cancelled. */
  promptSecret(question: string): Promise<string | undefined>;
  /** Whether stderr is a terminal. */
  readonly isStderrTerminal: boolean;
  /** Whether stdout is a terminal. */
  readonly interactive: boolean;
  /** The terminal width in characters, or undefined if stdout is not a terminal. */
  readonly columns: number | undefined;
  /** The screen height in lines; undefined if stdout is not a terminal, or inside `quorate shell`. */
  readonly rows: number | undefined;
  /** The environment. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Lets the process exit as soon as the command has finished, without waiting for open connections. */
  readonly exitPromptly?: () => void;
}
