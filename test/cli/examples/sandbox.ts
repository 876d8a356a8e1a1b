import { type ChildProcess, spawn } from "node:child_process";
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { eventually } from "../../eventually.ts";
import { installCommand } from "../cli-run.ts";

/** Programs that the examples call besides `quorate`: each reads its input, and reports that it ran. */
const programs = [
  ...["backup.sh", "migrate.sh", "scheduler", "send-mail.sh", "report.sh", "reload.sh", "load-test"],
  "write-haproxy-config.sh",
];
/** Stubs for programs that access other machines or may not be installed. */
const commands = {
  curl: 'echo "asked $*"',
  make: "echo built",
  ssh: 'shift; exec sh -c "$*"',
  // Both programs stand in for editors, and modify the given file.
  code: 'for file; do :; done; echo "{\\"edited\\": \\"by code\\"}" > "$file"',
  vi: 'echo "{\\"edited\\": \\"by vi\\"}" > "$1"',
};

const files = {
  "config.json": '{"port": 80}\n',
  "move.txn": "if /owner = me\nthen put /owner you\n",
  "mail.txt": "to Ann\n",
  "limits.yaml": "requests: 200\n",
  "shop.yaml": "limits:\n  requests: 300\n",
  "shop.schema.json": '{"type": "object"}\n',
  "password.txt": "correct horse\n",
  "changes.txt": "put /batch/a 1\nget /batch/a\n",
  "etc/hosts": "127.0.0.1 localhost\n",
};

/** Overrides for running a line. By default it runs to completion in bash. */
export interface LineOptions {
  /** For a long-running command: Ctrl-C is sent once the output matches this pattern. */
  readonly until?: RegExp | undefined;
  readonly shell?: string | undefined;
}

/** The result of a finished command line. */
export interface LineEnd {
  readonly code: number | null;
  readonly output: string;
}

/** A running command line. */
export interface RunningLine {
  readonly child: ChildProcess;
  /** Combined stdout and stderr so far. */
  readonly output: string;
  readonly ended: boolean;
}

/**
 * A folder in which the examples run verbatim in a shell. Disposal kills its processes and removes its files.
 */
export class Sandbox implements AsyncDisposable {
  readonly dir = mkdtempSync(join(tmpdir(), "quorate-examples-"));
  readonly env: NodeJS.ProcessEnv;
  readonly #running = new Set<ChildProcess>();

  /** `connection` has the variables that select the cluster. */
  constructor(connection: NodeJS.ProcessEnv) {
    const bin = join(this.dir, "bin");
    for (const folder of [bin, join(this.dir, "etc")]) mkdirSync(folder);
    for (const [name, text] of Object.entries(files)) writeFileSync(join(this.dir, name), text);
    for (const name of programs) this.#script(name, `[ -t 0 ] || cat > /dev/null; echo "${name} ran"`);
    for (const [name, does] of Object.entries(commands)) this.#script(join("bin", name), does);
    installCommand(bin);
    this.env = {
      ...process.env,
      PATH: [bin, process.env.PATH].join(delimiter),
      ...connection,
      EDITOR: "vi",
    };
  }

  #script(name: string, does: string): void {
    writeFileSync(join(this.dir, name), `#!/bin/sh\n${does}\n`);
    chmodSync(join(this.dir, name), 0o755);
  }

  /** Runs a command line to completion. */
  async run(line: string, { until, shell }: LineOptions = {}): Promise<LineEnd> {
    const running = this.start(line, shell);
    try {
      if (until !== undefined) {
        await eventually(
          () => running.ended || until.test(running.output),
          `${line} to print ${until}, not ${running.output}`,
        );
        signal(running.child, "SIGINT");
      }
      await eventually(() => running.ended, `the end of: ${line}`);
      return { code: running.child.exitCode, output: running.output };
    } finally {
      signal(running.child, "SIGKILL");
    }
  }

  /** Starts a line. If it does not end by itself, it runs until the sandbox is disposed of. */
  start(line: string, shell = "bash"): RunningLine {
    const child = spawn(shell, ["-c", line], {
      cwd: this.dir,
      env: this.env,
      stdio: ["ignore", "pipe", "pipe"],
      // Use a separate process group, as a terminal does, so that Ctrl-C reaches all child processes.
      detached: true,
    });
    const running = { child, output: "", ended: false };
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding("utf8").on("data", (text: string) => {
        running.output += text;
      });
    }
    child.once("close", () => {
      running.ended = true;
      this.#running.delete(child);
    });
    this.#running.add(child);
    return running;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#running) signal(child, "SIGKILL");
    rmSync(this.dir, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Signals a child and everything it started. */
function signal({ pid = 0 }: ChildProcess, name: NodeJS.Signals): void {
  try {
    process.kill(-pid, name);
  } catch {
    // The processes have already exited.
  }
}
