import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseEnv } from "node:util";
import { ServerRun } from "../cluster/server-run.ts";

/** Simulates a runbook machine, with a folder for its files and a `quorate` service. */
export class Machine {
  readonly name: string;
  readonly root: string;
  /** Additional environment variables for the machine's service and commands. */
  env: NodeJS.ProcessEnv = {};
  /** The `export` commands that were typed on the machine, which apply to later ones. */
  readonly exports: string[] = [];
  log = "";
  /** Corrects the machine's clock. */
  setClock: (() => void) | undefined;
  #service: ServerRun | undefined;

  constructor(name: string, dir: string) {
    this.name = name;
    this.root = join(dir, name);
    for (const folder of ["etc/quorate", "etc/systemd/system", "var/lib/quorate", "mnt/fast"]) {
      mkdirSync(join(this.root, folder), { recursive: true });
    }
    writeFileSync(join(this.root, "quorate.service"), "");
  }

  /** Replaces the system's folders in a text by those of this machine. */
  rooted(text: string): string {
    return text.replace(/(?<=^|[\s'"=])\/(?=(?:etc|var\/lib|mnt)\/)/gm, `${this.root}/`);
  }

  get dataDir(): string {
    return join(this.root, "var/lib/quorate");
  }

  /** Path of the environment file that holds the service's options. */
  get optionsFile(): string {
    return join(this.root, "etc/quorate/quorate.env");
  }

  get pid(): number | undefined {
    return this.#service?.pid;
  }

  /**
   * Emulates a systemd command and returns its output. Returns undefined for commands that the runbooks do
   * not use.
   */
  async serve(command: string): Promise<string | undefined> {
    switch (command) {
      case "systemctl start quorate":
      case "systemctl enable --now quorate":
        this.start();
        return "";
      case "systemctl stop quorate":
      case "systemctl disable --now quorate":
        await this.end("SIGTERM");
        return "";
      case "systemctl restart quorate":
        await this.end("SIGTERM");
        this.start();
        return "";
      case "systemctl kill --signal=KILL quorate":
        await this.end("SIGKILL");
        return "";
      case "systemctl daemon-reload":
      case "systemctl set-property quorate CPUWeight=1000":
        return "";
      case "systemctl restart systemd-timesyncd":
        this.setClock?.();
        return "";
      case "journalctl --unit quorate --lines 20":
        return this.log.split("\n").slice(-20).join("\n");
      case "journalctl --unit quorate --since -7d":
        return this.log;
      default:
        return undefined;
    }
  }

  /** Starts the service if it is not running. */
  start(): void {
    if (this.pid !== undefined) return;
    const env = {
      ...process.env,
      ...parseEnv(this.rooted(readFileSync(this.optionsFile, "utf8"))),
      ...this.env,
    };
    const onStderr = (text: string): void => {
      this.log += text;
    };
    this.#service = new ServerRun([], { env, onStderr });
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    await this.#service?.end(signal);
  }
}
