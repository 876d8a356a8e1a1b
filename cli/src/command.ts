import type { GlobalOptions } from "./arguments/global-options.ts";
import type { ArgumentsOf, ArgumentValue, Options, Positionals } from "./arguments/option.ts";
import type { ClientPool } from "./client/client-pool.ts";
import type { ExitCode } from "./errors/exit-code.ts";
import type { Output, OutputFormats } from "./output/output.ts";
import type { Terminal } from "./terminal.ts";

/** The environment in which a command runs. */
export interface CommandContext {
  /** The command's input and output streams. */
  readonly terminal: Terminal;
  /** Prints results in the requested format. */
  readonly output: Output;
  /** Loads all commands, in help order. */
  loadCatalogue(): Promise<Catalogue>;
  /** How to reach the cluster. */
  readonly options: GlobalOptions;
  /** Clients shared with other commands; undefined for a command run on its own. */
  readonly clients: ClientPool | undefined;
  /** Runs another command line, which shares the clients, and returns its exit code. Never throws. */
  runNested(argv: readonly string[], clients: ClientPool): Promise<ExitCode>;
  /** The arguments after the first `--`, unparsed; undefined without a `--`. */
  readonly afterDashes: readonly string[] | undefined;
  /** The key as it was typed, if `--prefix` stood for `--recursive`. Pass it to `isSelected`. */
  readonly prefix: string | undefined;
  /** Sets the exit code for when the command ends without throwing; by default 0. */
  exitWith(code: ExitCode): void;
}

/** An example command line and its description. */
export type Example = readonly [line: string, does: string];

/** A command. Parsing, the help, the reference and completion are all derived from this definition. */
export interface Command {
  readonly name: string;
  /** A one-line description for the list of commands. */
  readonly summary: string;
  /** A longer description, in full sentences. */
  readonly details?: string;
  readonly positionals?: Positionals;
  readonly options?: Options;
  /** Usage text for the arguments after `--`. If omitted, the command takes no such arguments. */
  readonly afterDashes?: string;
  /**
   * Set if the command does not connect to a cluster. With `true` it takes no global options; with `prints`,
   * only the output options.
   */
  readonly local?: true | "prints";
  /** Set if the command manages contexts. It then ignores the context selected in the environment. */
  readonly keepsContexts?: true;
  /** Whether the command is internal, and omitted from the help. */
  readonly hidden?: true;
  /**
   * The supported output formats; by default all but raw. If the environment selects an unsupported format,
   * the first of these is used.
   */
  readonly formats?: OutputFormats;
  /** Whether the output is finite but possibly long, and so goes through a pager on a terminal. */
  readonly paged?: true;
  readonly examples: readonly Example[];
  run(input: Readonly<Record<string, ArgumentValue>>, context: CommandContext): Promise<void>;
}

/** A group of subcommands, such as `lease` with `lease grant`. */
export interface CommandGroup {
  readonly name: string;
  readonly summary: string;
  readonly examples: readonly Example[];
  readonly commands: readonly Command[];
}

/** All commands of `quorate`. */
export type Catalogue = readonly (Command | CommandGroup)[];

/** Defines a command, inferring the argument types of `run` from the declared options and positionals. */
export function defineCommand<
  const P extends Positionals = Record<never, never>,
  const O extends Options = Record<never, never>,
>(
  command: Omit<Command, "positionals" | "options" | "run"> & {
    readonly positionals?: P;
    readonly options?: O;
    run(input: ArgumentsOf<P, O>, context: CommandContext): Promise<void>;
  },
): Command {
  return command;
}
