import { TestProcess } from "../test-process.ts";

/** An error that PostgreSQL returned for a statement. Its message is the SQLSTATE. */
export class SqlError extends Error {}

const END = "end of statement: ";

/** One connection to PostgreSQL, through psql. */
export class PsqlSession {
  readonly #psql: TestProcess;
  readonly #lines: AsyncIterator<string>;

  constructor(program: string, connection: readonly string[]) {
    this.#psql = new TestProcess([program, ...connection, "-qtAX"], {
      stdin: "pipe",
      stdout: "pipe",
      stderr: "ignore",
    });
    this.#lines = this.#psql.lines()[Symbol.asyncIterator]();
  }

  /** Executes a statement, and returns its rows. Rejects with {@link SqlError} if it fails. */
  async query(statement: string): Promise<string[]> {
    this.#psql.child.stdin?.write(`${statement};\n\\echo ${END}:SQLSTATE\n`);
    const rows: string[] = [];
    for (let line = await this.#lines.next(); !line.done; line = await this.#lines.next()) {
      if (line.value === `${END}00000`) return rows;
      if (line.value.startsWith(END)) throw new SqlError(line.value.slice(END.length));
      rows.push(line.value);
    }
    throw new Error("psql exited");
  }

  async close(): Promise<void> {
    this.#psql.child.stdin?.end();
    await this.#psql.ended;
  }
}
