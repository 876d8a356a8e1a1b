import { execFileSync } from "node:child_process";
import { chownSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Pool } from "pg";
import { eventually } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";

/** A PostgreSQL server of the test's own, on a Unix socket in a temporary folder. */
export class Postgres implements AsyncDisposable {
  /** A pool for the test's own statements. */
  readonly admin: Pool;
  readonly #dir: string;
  readonly #server: TestProcess;

  private constructor(dir: string, server: TestProcess) {
    this.#dir = dir;
    this.#server = server;
    this.admin = new Pool(this.settings);
  }

  /** Starts a server with the programs in `bin`. */
  static async start(bin: string): Promise<Postgres> {
    // PostgreSQL refuses to run as root.
    const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined;
    const dir = mkdtempSync(join(tmpdir(), "quorate-postgres-"));
    if (nobody !== undefined) chownSync(dir, nobody.uid, nobody.gid);
    const [data, as] = [join(dir, "data"), { ...nobody, cwd: dir }];
    execFileSync(join(bin, "initdb"), ["-D", data, "-U", "test", "-A", "trust", "--no-sync"], as);
    const flags = ["-D", data, "-k", dir, "-p", "5432", "-c", "listen_addresses=", "-c", "fsync=off"];
    const server = new TestProcess([join(bin, "postgres"), ...flags], {
      ...as,
      stdout: "ignore",
      stderr: "ignore",
    });
    const postgres = new Postgres(dir, server);
    await eventually(() => postgres.admin.query("SELECT").then(Boolean, () => false), "PostgreSQL");
    return postgres;
  }

  /** The connection settings, for pg. */
  get settings(): { host: string; port: number; user: string; database: string } {
    return { host: this.#dir, port: 5432, user: "test", database: "postgres" };
  }

  /** The connection settings, as environment variables. */
  get env(): Readonly<Record<string, string>> {
    const { host, port, user, database } = this.settings;
    return { PGHOST: host, PGPORT: String(port), PGUSER: user, PGDATABASE: database };
  }

  /** Counts the connections that match a condition on `pg_stat_activity`. */
  async connections(condition: string): Promise<number> {
    return (await this.admin.query(`SELECT FROM pg_stat_activity WHERE ${condition}`)).rows.length;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.admin.end();
    // A smart shutdown waits for the connections that pg is still closing.
    await this.#server.end("SIGTERM");
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
