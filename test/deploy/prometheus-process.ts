import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";
import { TestProcess } from "../test-process.ts";

/** A series, as returned by a query. */
export interface Series {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [timeSeconds: number, value: string];
}

/** A private Prometheus that scrapes `targets` (host:port) every second. */
export class PrometheusProcess implements AsyncDisposable {
  readonly #dir: string;
  readonly #url: string;
  readonly #process: TestProcess;

  private constructor(dir: string, port: number) {
    this.#dir = dir;
    this.#url = `http://127.0.0.1:${port}`;
    this.#process = new TestProcess(
      [
        "prometheus",
        `--config.file=${join(dir, "prometheus.yml")}`,
        `--storage.tsdb.path=${join(dir, "data")}`,
        `--web.listen-address=127.0.0.1:${port}`,
      ],
      { logFile: join(dir, "log") },
    );
  }

  /**
   * `job` has the other settings of the scrape job.
   * @throws Error with the tail of the log if Prometheus fails to start.
   */
  static async start(
    targets: readonly string[],
    rules: string,
    job: object = { job_name: "quorate" },
  ): Promise<PrometheusProcess> {
    const dir = mkdtempSync(join(tmpdir(), "quorate-prometheus-"));
    const every = { scrape_interval: "1s", evaluation_interval: "1s" };
    const scrapes = [{ ...job, static_configs: [{ targets }] }];
    // JSON is valid YAML.
    const configuration = { global: every, rule_files: ["rules.yml"], scrape_configs: scrapes };
    writeFileSync(join(dir, "prometheus.yml"), JSON.stringify(configuration));
    writeFileSync(join(dir, "rules.yml"), rules);
    const port = await unusedPort();
    const prometheus = new PrometheusProcess(dir, port);
    try {
      await eventually(
        async () => (await fetch(`${prometheus.#url}/-/ready`).catch(() => undefined))?.ok === true,
        "Prometheus",
      );
    } catch (cause) {
      const log = prometheus.#process.output.slice(-2_000);
      await prometheus[Symbol.asyncDispose]();
      throw new Error(`Prometheus does not start; the end of its log:\n${log}`, { cause });
    }
    return prometheus;
  }

  /** @throws Error when the query is invalid. */
  async query(expression: string): Promise<Series[]> {
    const response = await fetch(`${this.#url}/api/v1/query?${new URLSearchParams({ query: expression })}`);
    const answer = (await response.json()) as { data?: { result: Series[] }; error?: string };
    if (answer.data === undefined) throw new Error(`${expression}: ${answer.error}`);
    return answer.data.result;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.kill();
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
