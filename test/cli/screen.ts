import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { eventually, eventuallyPasses } from "../eventually.ts";
import { installCommand } from "./cli-run.ts";

/** Whether tmux, which these tests use as their terminal, is installed. */
export const hasTmux = spawnSync("tmux", ["-V"], { stdio: "ignore" }).status === 0;

/** Whether this machine has less, the default pager. */
export const hasLess = spawnSync("less", ["--version"], { stdio: "ignore" }).status === 0;

/** Time for a shell to start on a busy machine. */
const PROMPT_WITHIN_MS = 60_000;
/** Time after which a completion is tried again. */
const COMPLETION_WITHIN_MS = 10_000;

/**
 * The shells that `quorate completion` writes scripts for: how to start each interactively, and how to load
 * its script.
 */
export const shells = {
  bash: { command: "bash --norc", reads: 'eval "$(quorate completion bash)"' },
  zsh: { command: "zsh -f", reads: 'autoload -U compinit; compinit -u -D; eval "$(quorate completion zsh)"' },
  fish: { command: "fish --no-config", reads: "quorate completion fish | source" },
} as const;

/** Returns whether the shell is installed. */
export function hasShell(name: keyof typeof shells): boolean {
  return spawnSync(name, ["-c", "true"], { stdio: "ignore" }).status === 0;
}

/**
 * A real terminal of a given width, with `quorate` installed. Disposing of it ends everything that runs in
 * it.
 */
export class Screen implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "quorate-screen-"));

  /** Starts a shell in which `quorate` is a command; `env` is added to its environment. */
  constructor(columns: number, env: Readonly<Record<string, string>>, shell = "sh") {
    installCommand(this.#folder);
    const path = [this.#folder, process.env.PATH].join(delimiter);
    const size = ["-x", String(columns), "-y", "50"];
    const variables = Object.entries({
      ...env,
      NO_COLOR: "1",
      PATH: path,
      HOME: this.#folder,
      HISTFILE: "/dev/null",
    }).flatMap(([name, value]) => ["-e", `${name}=${value}`]);
    this.#tmux("new-session", "-d", ...size, ...variables, shell);
    this.#awaitPrompt();
  }

  /** Types a line. */
  type(line: string): void {
    this.#tmux("send-keys", "-l", line);
    this.key("Enter");
  }

  /** Presses a key, given by its tmux name, such as `Tab` or `C-c`. */
  key(name: string): void {
    this.#tmux("send-keys", name);
  }

  /** Types text without a newline. */
  write(text: string): void {
    this.#tmux("send-keys", "-l", text);
  }

  /** Returns the visible lines, without trailing empty lines. */
  lines(): string[] {
    return this.#tmux("capture-pane", "-p").trimEnd().split("\n");
  }

  /** Waits until the screen matches, and returns its lines. */
  async shows(pattern: RegExp): Promise<string[]> {
    let seen: string[] = [];
    // An asynchronous condition is polled less often, and each poll starts a process.
    await eventually(async () => {
      seen = this.lines();
      return pattern.test(seen.join("\n"));
    }, `the screen to have ${pattern}`);
    return seen;
  }

  /**
   * Types a line anew and presses Tab, until the screen matches. Completion offers no keys if the cluster
   * does not respond at once.
   */
  async completes(line: string, pattern: RegExp): Promise<void> {
    const matches = async (): Promise<boolean> => pattern.test(this.lines().join("\n"));
    await eventuallyPasses(async () => {
      this.key("C-u");
      this.write(line);
      this.key("Tab");
      await eventually(matches, `the screen to have ${pattern}`, COMPLETION_WITHIN_MS);
    });
  }

  [Symbol.dispose](): void {
    this.#tmux("kill-server");
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }

  /**
   * Waits for the prompt. Text typed earlier would be echoed before the prompt, and garble the expected
   * output.
   */
  #awaitPrompt(): void {
    const deadlineMs = performance.now() + PROMPT_WITHIN_MS;
    while (this.lines().join("") === "") {
      if (performance.now() >= deadlineMs) throw new Error("the shell shows no prompt");
    }
  }

  #tmux(...args: string[]): string {
    return execFileSync("tmux", ["-S", join(this.#folder, "socket"), "-f", "/dev/null", ...args], {
      encoding: "utf8",
    });
  }
}
