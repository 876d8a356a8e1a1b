import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { readInputFile } from "../../files/read-input.ts";
import { textIn } from "../../files/text.ts";
import type { Terminal } from "../../terminal.ts";

/**
 * A password given as an argument would be visible to other users of the machine, and stay in the shell's
 * history.
 */
export const passwordFile = {
  type: "string",
  value: "FILE",
  completes: "file",
  describe: "File that contains the password (default: prompt for it, or read it from stdin)",
} as const;

/**
 * Reads the password from a file, from the terminal without echo, or else from stdin. A trailing newline is
 * dropped. Other surrounding whitespace is kept, since existing passwords may contain it, but causes a
 * warning on stderr.
 *
 * @throws CommandFailure (usage) when no password is given.
 */
export async function readPassword(
  terminal: Terminal,
  file: string | undefined,
  question: string,
): Promise<string> {
  const password =
    file === undefined && terminal.canPrompt
      ? await terminal.promptSecret(question)
      : textIn(
          file === undefined ? await terminal.readInput() : await readInputFile(file, "--password-file"),
          "the password",
        ).replace(/\r?\n$/, "");
  if (/^\s|\s$|[\r\n]/.test(password ?? "")) {
    terminal.error(
      "quorate: the password contains line breaks or surrounding spaces, which count as part of it",
    );
  }
  if (password) return password;
  throw new CommandFailure(exitCode.usage, "no password was given");
}

/**
 * Reads the current password, never from piped stdin, which carries the new one.
 * @throws CommandFailure (usage) if there is no password, or no terminal to prompt on.
 */
export async function readCurrentPassword(terminal: Terminal, file: string | undefined): Promise<string> {
  if (file !== undefined || terminal.canPrompt)
    return await readPassword(terminal, file, "Your current password");
  throw new CommandFailure(exitCode.usage, "also pass the current password, with --current-password-file");
}

/**
 * Reads a new password, typed twice on a terminal. @throws CommandFailure (usage) also when the two differ.
 */
export async function readNewPassword(
  terminal: Terminal,
  file: string | undefined,
  user: string,
): Promise<string> {
  const password = await readPassword(terminal, file, `New password for ${user}`);
  if (
    file !== undefined ||
    !terminal.canPrompt ||
    (await terminal.promptSecret("Repeat the password")) === password
  ) {
    return password;
  }
  throw new CommandFailure(exitCode.usage, "the passwords do not match; the password was not changed");
}

/**
 * Rethrows the error of a password check without the default advice to pass a token, which would be
 * misleading.
 */
export function adviseOnPassword(error: unknown): never {
  if (!hasCode(error, "UNAUTHENTICATED")) throw error;
  const advice = "if you have forgotten yours, an administrator can set a new one with `quorate user passwd`";
  throw new CommandFailure(exitCode.notAllowed, `${error.message} (${advice})`, { cause: error });
}
