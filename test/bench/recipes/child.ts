import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { fileURLToPath } from "node:url";
import type { Part } from "./program.js";

const PROGRAM = fileURLToPath(new URL("program.js", import.meta.url));

/** An application running as a child process. It always exits when this process does. */
export class Child {
  readonly #process: ChildProcessByStdio<Writable, Readable, null>;
  readonly #ended: Promise<unknown>;
  readonly #ready: Promise<void>;

  /** `told` is called with each object that the program reports. */
  constructor(endpoints: readonly string[], part: Part, told: (what: object) => void = () => undefined) {
    this.#process = spawn(process.execPath, [PROGRAM, endpoints.join(), JSON.stringify(part)], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    this.#ended = once(this.#process, "close");
    this.#ready = new Promise((resolve, reject) => {
      createInterface({ input: this.#process.stdout }).on("line", (line) => {
        const what: unknown = JSON.parse(line);
        if (typeof what === "object" && what !== null) told(what);
        else resolve();
      });
      this.#process.once("exit", () => reject(new Error("a program ended before it was ready")));
    });
    this.#ready.catch(() => undefined);
  }

  /** Resolves once the program has begun its work. */
  get ready(): Promise<void> {
    return this.#ready;
  }

  async kill(): Promise<void> {
    this.#process.kill("SIGKILL");
    await this.#ended;
  }

  /** Asks the program to finish, and waits until it has. */
  async finish(): Promise<void> {
    this.#process.stdin.end();
    await this.#ended;
  }
}
