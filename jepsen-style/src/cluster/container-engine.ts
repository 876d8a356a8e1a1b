import { execFile, spawnSync } from "node:child_process";
import { promisify } from "node:util";
import { InputError } from "../checks/input-error.ts";
import { reasonOf } from "../checks/reason.ts";

/** Container engines to try by default. Both support the commands used here. */
const ENGINES = ["docker", "podman"];

/** How long most commands may take, in milliseconds. */
const COMMAND_TIMEOUT_MS = 120_000;

/**
 * How long creating or removing containers may take, in milliseconds. The vfs storage driver copies the whole
 * image for each container, which takes minutes on a busy disk.
 */
const STORAGE_TIMEOUT_MS = 600_000;
const STORAGE_COMMANDS = ["create", "run", "rm"];

const execute = promisify(execFile);

/** Splits a typed command into words. */
export function wordsOf(text: string): string[] {
  return text.split(/\s+/).filter((word) => word !== "");
}

/** A wrapper around the local docker or podman command. */
export class ContainerEngine {
  readonly #program: string;
  /** Global options, inserted before each subcommand. */
  readonly #options: readonly string[];

  /** Takes the command with its options, such as `podman --remote`. */
  constructor(command: string) {
    const [program = command, ...options] = wordsOf(command);
    this.#program = program;
    this.#options = options;
  }

  /**
   * Returns the engine given by `command`, or by default the first installed engine that has the image. If
   * none has it, throws {@link InputError} with each engine's error.
   */
  static find(command: string | undefined, image: string): ContainerEngine {
    const reasons: string[] = [];
    for (const candidate of command === undefined ? ENGINES : [command]) {
      const engine = new ContainerEngine(candidate);
      const { error, status, stderr } = engine.runSync("image", "inspect", image);
      if (status === 0) return engine;
      const isMissing = error !== undefined && "code" in error && error.code === "ENOENT";
      const reason = isMissing ? "not installed" : (error?.message ?? lastLineOf(stderr));
      reasons.push(`${candidate}: ${reason}`);
    }
    throw new InputError(
      `--with containers: no container engine can run the image ${image}:\n  ${reasons.join("\n  ")}\n` +
        "Set the command with --engine and the image with --image; `docker build --tag quorate .` builds the image from source",
    );
  }

  /** Returns the program and arguments of an engine command, without running it. */
  commandOf(...args: readonly string[]): [program: string, ...args: string[]] {
    return [this.#program, ...this.#options, ...args];
  }

  /** Runs a command, and resolves with its output. Rejects with its error message. */
  async run(...args: readonly string[]): Promise<string> {
    const timeoutMs = timeoutMsOf(args);
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), timeoutMs);
    try {
      const { stdout } = await execute(this.#program, [...this.#options, ...args], {
        signal: timeout.signal,
      });
      return stdout.trim();
    } catch (error) {
      const stderr = error instanceof Error && "stderr" in error ? String(error.stderr) : "";
      const reason = timeout.signal.aborted
        ? `timed out after ${timeoutMs / 1_000} s`
        : lastLineOf(stderr) || reasonOf(error);
      throw new Error(`${this.#program} ${args.slice(0, 2).join(" ")}: ${reason}`, { cause: error });
    } finally {
      clearTimeout(timer);
    }
  }

  /** Runs a command synchronously, for when this process exits. */
  runSync(...args: readonly string[]): {
    error?: Error;
    status: number | null;
    stdout: string;
    stderr: string;
  } {
    return spawnSync(this.#program, [...this.#options, ...args], {
      encoding: "utf8",
      timeout: timeoutMsOf(args),
    });
  }
}

function timeoutMsOf([command = ""]: readonly string[]): number {
  return STORAGE_COMMANDS.includes(command) ? STORAGE_TIMEOUT_MS : COMMAND_TIMEOUT_MS;
}

function lastLineOf(text: string): string {
  return text.trim().split("\n").at(-1) ?? "";
}
