/** Ends the command with a user-facing message and an exit code, without a stack trace. */
export class CommandFailure extends Error {
  override readonly name = "CommandFailure";
  /** The process exit code: either a code from `exit-code.ts` or a child command's exit code. */
  readonly exitCode: number;

  /** `message` is one line without a final period, and says what to do. */
  constructor(exitCode: number, message: string, options?: ErrorOptions) {
    super(message, options);
    this.exitCode = exitCode;
  }
}
