import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

/** An error that PostgreSQL returned for a statement. Its message is the SQLSTATE. */
export class SqlError extends Error {}

const END = "end of statement: ";

/** One connection to PostgreSQL, through psql. */
export class PsqlSession {
  readonly #psql: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string>;
  readonly #closed: Promise<unknown>;

  constructor(program: string, connection: readonly string[]) {
    this.#psql = spawn(program, [...connection, "-qtAX"]);
    this.#psql.stderr.resume();
    this.#lines = createInterface({ input: this.#psql.stdout })[Symbol.asyncIterator]();
    this.#closed = once(this.#psql, "close");
  }

  /** Executes a statement, and returns its rows. Rejects with {@link SqlError} if it fails. */
  async query(statement: string): Promise<string[]> {
    this.#psql.stdin.write(`${statement};\n\\echo ${END}:SQLSTATE\n`);
    const rows: string[] = [];
    for (let line = await this.#lines.next(); !line.done; line = await this.#lines.next()) {
      if (line.value === `${END}00000`) return rows;
      if (line.value.startsWith(END)) throw new SqlError(line.value.slice(END.length));
      rows.push(line.value);
    }
    throw new Error("psql exited");
  }

  async close(): Promise<void> {
    this.#psql.stdin.end();
    await this.#closed;
  }
}
