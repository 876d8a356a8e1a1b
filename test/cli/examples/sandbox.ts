import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { eventually } from "../../eventually.ts";
import { TestProcess } from "../../test-process.ts";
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

/**
 * A folder in which the examples run verbatim in a shell. Disposal kills its processes and removes its files.
 */
export class Sandbox implements AsyncDisposable {
  readonly dir = mkdtempSync(join(tmpdir(), "quorate-examples-"));
  readonly env: NodeJS.ProcessEnv;
  readonly #running = new Set<TestProcess>();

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
          () => running.hasEnded || until.test(running.output),
          `${line} to print ${until}, not ${running.output}`,
        );
        signal(running, "SIGINT");
      }
      await eventually(() => running.hasEnded, `the end of: ${line}`);
      return { code: running.child.exitCode, output: running.output };
    } finally {
      signal(running, "SIGKILL");
    }
  }

  /** Starts a line. If it does not end by itself, it runs until the sandbox is disposed of. */
  start(line: string, shell = "bash"): TestProcess {
    // A separate process group, as in a terminal, lets Ctrl-C reach all child processes.
    const running = new TestProcess([shell, "-c", line], { cwd: this.dir, env: this.env, detached: true });
    void running.ended.then(() => this.#running.delete(running));
    this.#running.add(running);
    return running;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#running) signal(child, "SIGKILL");
    rmSync(this.dir, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Signals a child and everything it started. */
function signal({ pid }: TestProcess, name: NodeJS.Signals): void {
  try {
    process.kill(-pid, name);
  } catch {
    // The processes have already exited.
  }
}
