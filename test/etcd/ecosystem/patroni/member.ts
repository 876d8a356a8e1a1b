import { chownSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../eventually.ts";
import { TestProcess } from "../../../test-process.ts";
import { configurationOf, type MemberPorts } from "./configuration.ts";

/** PostgreSQL refuses to run as root. */
export const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};

/** A member, as Patroni reports it. */
export interface Seen {
  readonly name: string;
  readonly role: string;
  readonly state: string;
  readonly timeline?: number;
}

/** A PostgreSQL server and the Patroni process that manages it. */
export class Member {
  readonly name: string;
  readonly ports: MemberPorts;
  readonly configurationFile: string;
  readonly #dir: string;
  #patroni: TestProcess | undefined;

  constructor(parent: string, name: string, ports: MemberPorts, stores: readonly string[]) {
    this.name = name;
    this.ports = ports;
    this.#dir = join(parent, name);
    this.configurationFile = join(this.#dir, "patroni.yml");
    mkdirSync(this.#dir, { mode: 0o700 });
    // JSON is valid YAML.
    writeFileSync(this.configurationFile, JSON.stringify(configurationOf(name, ports, this.#dir, stores)));
    if (nobody.uid !== undefined) chownSync(this.#dir, nobody.uid, nobody.gid);
  }

  get log(): string {
    return this.#patroni?.output ?? "";
  }

  start(): void {
    const env = { ...process.env, HOME: this.#dir };
    const options = { ...nobody, cwd: this.#dir, env };
    this.#patroni = new TestProcess(["patroni", this.configurationFile], {
      ...options,
      logFile: `${this.#dir}.log`,
    });
  }

  /** Kills Patroni and PostgreSQL together, as a machine failure would. */
  async kill(): Promise<void> {
    const gone = this.#patroni?.kill();
    this.killServer();
    await gone;
    await eventually(() => this.#server() === undefined, `PostgreSQL of ${this.name} to end`);
  }

  /** Kills PostgreSQL, which outlives a Patroni that was killed. */
  killServer(): void {
    const pid = this.#server();
    if (pid !== undefined) process.kill(pid, "SIGKILL");
  }

  /** Returns the postmaster's PID, or undefined if it is not running. */
  #server(): number | undefined {
    try {
      const [pid = ""] = readFileSync(join(this.#dir, "data", "postmaster.pid"), "utf8").split("\n");
      // The PID file outlives a killed server, and the PID may have been reused.
      return readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(this.#dir) ? Number(pid) : undefined;
    } catch {
      return undefined;
    }
  }

  /** Returns this member's view of the membership, or an empty list if it does not respond. */
  async members(): Promise<readonly Seen[]> {
    try {
      const response = await fetch(`http://127.0.0.1:${this.ports.rest}/cluster`);
      return ((await response.json()) as { members?: Seen[] }).members ?? [];
    } catch {
      return [];
    }
  }
}
