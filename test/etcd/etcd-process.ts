import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePorts } from "../free-ports.ts";
import { TestProcess } from "../test-process.ts";

/** Returns the version of the etcd on PATH, or undefined if there is none. */
export function etcdVersion(): string | undefined {
  const { stdout } = spawnSync("etcd", ["--version"], { encoding: "utf8" });
  return /etcd Version: (\S+)/.exec(stdout ?? "")?.[1];
}

/** A real single-node etcd that runs on free ports in a temporary folder. */
export class EtcdProcess implements AsyncDisposable {
  readonly endpoint: string;
  readonly #process: TestProcess;
  readonly #dir: string;

  private constructor(endpoint: string, process: TestProcess, dir: string) {
    this.endpoint = endpoint;
    this.#process = process;
    this.#dir = dir;
  }

  static async start(extraFlags: Readonly<Record<string, string>> = {}): Promise<EtcdProcess> {
    const [client = 0, peer = 0] = await freePorts(2);
    const dir = mkdtempSync(join(tmpdir(), "quorate-etcd-"));
    const url = (port: number): string => `http://127.0.0.1:${port}`;
    const flags = {
      name: "e1",
      "data-dir": dir,
      "log-level": "error",
      "bcrypt-cost": "4",
      "unsafe-no-fsync": "true",
      "listen-client-urls": url(client),
      "advertise-client-urls": url(client),
      "listen-peer-urls": url(peer),
      "initial-advertise-peer-urls": url(peer),
      "initial-cluster": `e1=${url(peer)}`,
      ...extraFlags,
    };
    const command = ["etcd", ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)];
    const child = new TestProcess(command, { stdout: "ignore", stderr: "ignore" });
    const started = new EtcdProcess(`127.0.0.1:${client}`, child, dir);
    for (let tried = 0; tried < 200; tried += 1) {
      const health = await fetch(`${url(client)}/health`).catch(() => undefined);
      if (health?.ok) return started;
      if (!child.isRunning) break;
      await sleep(100);
    }
    await started[Symbol.asyncDispose]();
    throw new Error("etcd does not start");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.kill();
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
