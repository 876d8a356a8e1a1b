import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { eventually } from "../eventually.ts";
import { unusedPort } from "../free-ports.ts";
import { TestProcess } from "../test-process.ts";

/** A private MinIO server on the loopback interface, with one bucket. It contacts no other host. */
export class ObjectStore implements AsyncDisposable {
  readonly url: string;
  readonly bucket = "bucket";
  readonly keyId = "test-key";
  readonly secret = "test-secret";
  readonly #dir = mkdtempSync(join(tmpdir(), "quorate-minio-"));
  readonly #process: TestProcess;

  private constructor(port: number) {
    this.url = `http://127.0.0.1:${port}`;
    const data = join(this.#dir, "data");
    mkdirSync(join(data, this.bucket), { recursive: true });
    this.#process = new TestProcess(["minio", "server", "--address", `127.0.0.1:${port}`, data], {
      stdout: "ignore",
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
  }

  /** @throws Error with the server's log if it fails to start. */
  static async start(): Promise<ObjectStore> {
    const port = await unusedPort();
    const store = new ObjectStore(port);
    try {
      await eventually(
        async () => (await fetch(`${store.url}/minio/health/cluster`).catch(() => undefined))?.ok === true,
        () => `MinIO; its log: ${store.#process.stderr}`,
      );
    } catch (error) {
      await store[Symbol.asyncDispose]();
      throw error;
    }
    return store;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.kill();
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
