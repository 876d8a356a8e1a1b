import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";

/** A private MinIO server on the loopback interface, with one bucket. It contacts no other host. */
export class ObjectStore implements AsyncDisposable {
  readonly url: string;
  readonly bucket = "bucket";
  readonly keyId = "test-key";
  readonly secret = "test-secret";
  readonly #dir = mkdtempSync(join(tmpdir(), "quorate-minio-"));
  readonly #child: ChildProcess;
  #log = "";

  private constructor(port: number) {
    this.url = `http://127.0.0.1:${port}`;
    const data = join(this.#dir, "data");
    mkdirSync(join(data, this.bucket), { recursive: true });
    this.#child = spawn("minio", ["server", "--address", `127.0.0.1:${port}`, data], {
      stdio: ["ignore", "ignore", "pipe"],
      env: {
        PATH: process.env.PATH,
        HOME: this.#dir,
        MINIO_ROOT_USER: this.keyId,
        MINIO_ROOT_PASSWORD: this.secret,
        MINIO_BROWSER: "off",
        MINIO_UPDATE: "off",
        MINIO_CALLHOME_ENABLE: "off",
      },
    });
    this.#child.stderr?.on("data", (chunk) => {
      this.#log += chunk;
    });
    process.on("exit", this.#kill);
  }

  readonly #kill = (): void => {
    this.#child.kill("SIGKILL");
  };

  /** @throws Error with the server's log if it fails to start. */
  static async start(): Promise<ObjectStore> {
    const port = await unusedPort();
    const store = new ObjectStore(port);
    try {
      await eventually(
        async () => (await fetch(`${store.url}/minio/health/cluster`).catch(() => undefined))?.ok === true,
        () => `MinIO; its log: ${store.#log}`,
      );
    } catch (error) {
      await store[Symbol.asyncDispose]();
      throw error;
    }
    return store;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    process.off("exit", this.#kill);
    if (this.#child.exitCode === null && this.#child.signalCode === null) {
      const gone = once(this.#child, "exit");
      this.#kill();
      await gone;
    }
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
