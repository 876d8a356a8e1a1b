import { execFile } from "node:child_process";
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { eventually } from "../../../eventually.ts";
import { freePorts } from "../../../free-ports.ts";
import { CLUSTER, environment } from "./configuration.ts";
import { Member, type Seen } from "./member.ts";

const run = promisify(execFile);
/** Timeout for members to copy a database or learn of a change on a busy machine. */
const WAIT_TIMEOUT_MS = 180_000;

/** Three members of one PostgreSQL cluster. */
export class Ensemble implements AsyncDisposable {
  readonly members: readonly Member[];
  readonly #dir: string;
  readonly #killServers = (): void => {
    for (const member of this.members) member.killServer();
  };

  private constructor(dir: string, members: readonly Member[]) {
    this.#dir = dir;
    this.members = members;
    process.on("exit", this.#killServers);
  }

  static async start(stores: readonly string[]): Promise<Ensemble> {
    const dir = mkdtempSync(join(tmpdir(), "patroni-"));
    chmodSync(dir, 0o711);
    const ports = await freePorts(6);
    const members = [0, 1, 2].map(
      (i) => new Member(dir, `p${i + 1}`, { postgres: ports[i] ?? 0, rest: ports[i + 3] ?? 0 }, stores),
    );
    for (const member of members) member.start();
    return new Ensemble(dir, members);
  }

  member(name: string): Member {
    const found = this.members.find((member) => member.name === name);
    if (found === undefined) throw new Error(`no member ${name}`);
    return found;
  }

  /** Waits until a primary and two replicas, one of them synchronous, are running, and returns them. */
  async whole(): Promise<{ readonly primary: Member; readonly standby: Member }> {
    let seen: readonly Seen[] = [];
    const find = (role: string): Seen | undefined => seen.find((each) => each.role === role);
    try {
      await eventually(
        async () => {
          seen =
            (await Promise.all(this.members.map((member) => member.members()))).find(
              (each) => each.length > 0,
            ) ?? [];
          const timeline = find("leader")?.timeline;
          return (
            seen.length === this.members.length &&
            find("sync_standby") !== undefined &&
            seen.every((each) => /running|streaming/.test(each.state) && each.timeline === timeline)
          );
        },
        "a primary and its replicas",
        WAIT_TIMEOUT_MS,
      );
    } catch (cause) {
      const logs = this.members.map(({ log }) => log.slice(-1_500)).join("\n");
      throw new Error(`${cause}: ${JSON.stringify(seen)}\n${logs}`, { cause });
    }
    return {
      primary: this.member(find("leader")?.name ?? ""),
      standby: this.member(find("sync_standby")?.name ?? ""),
    };
  }

  /** Runs patronictl, which discovers the cluster through the store, and returns its output. */
  async control(...args: readonly string[]): Promise<string> {
    const file = this.members[0]?.configurationFile ?? "";
    const [command = "", ...rest] = args;
    const { stdout } = await run("patronictl", ["-c", file, command, CLUSTER, ...rest], {
      timeout: WAIT_TIMEOUT_MS,
    });
    return stdout;
  }

  /** Executes an SQL statement on a member and returns its output. */
  async sql({ ports }: Member, statement: string): Promise<string> {
    const args = [
      "-h",
      "127.0.0.1",
      "-p",
      String(ports.postgres),
      "-XqtA",
      "-v",
      "ON_ERROR_STOP=1",
      "-c",
      statement,
    ];
    const { stdout } = await run("psql", args, { env: environment, maxBuffer: 1024 ** 3 });
    return stdout;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
    process.off("exit", this.#killServers);
    rmSync(this.#dir, { recursive: true, force: true, maxRetries: 10 });
  }
}
