import { readableSecretsWarnings } from "@quorate/common/health/secret-warnings";
import type { ServerOptions } from "../options/server-options.js";
import type { ConfigurationWarning } from "./configuration-warnings.js";

/** Milliseconds between checks. It is short, so that `quorate doctor` confirms a `chmod`. */
const CHECK_MS = 1_000;

/** Returns those of the files that every user can read. */
export type FindReadable = (paths: readonly string[]) => Promise<string[]>;

/** Follows the modes of a node's keys and token, which change when the files are copied or renewed. */
export class SecretFiles {
  #readable: readonly string[] = [];
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  get warnings(): ConfigurationWarning[] {
    return readableSecretsWarnings(this.#readable);
  }

  /** Starts to check the files, and calls `onChange` whenever the warnings change. */
  start(options: ServerOptions, find: FindReadable, onChange: () => void): void {
    const { clientTlsKey, peerTlsKey, httpTlsKey, rootTokenFile } = options;
    const paths = [clientTlsKey, peerTlsKey, httpTlsKey, rootTokenFile].filter((path) => path !== "");
    const check = async (): Promise<void> => {
      const before = this.#readable;
      this.#readable = await find(paths);
      if (this.#isStopped) return;
      if (this.#readable.join() !== before.join()) onChange();
      this.#timer = setTimeout(check, CHECK_MS).unref();
    };
    if (paths.length > 0) void check();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }
}
