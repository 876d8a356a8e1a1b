import type { Logger } from "pino";
import type { Node } from "../../node/node.ts";
import { hashOf } from "../../node/tokens/new-token.ts";
import { ConfigurationError } from "../../options/configuration-error.ts";
import { RequestError } from "../errors.ts";
import { type AuthNode, AuthStore } from "./auth-store.ts";
import type { RootToken } from "./callers.ts";
import { InvalidRootToken, readRootToken } from "./root-token.ts";

/** The user that gets the token of `--root-token-file`. */
export const ROOT = "root";

/** Milliseconds between attempts to turn authentication on. Callers are rejected meanwhile. */
const RETRY_INTERVAL_MS = 200;

/** The dependencies of {@link FirstAdministrator}. */
export interface FirstAdministratorParts {
  readonly node: AuthNode & Pick<Node, "onStop">;
  /** The path in `--root-token-file`. */
  readonly file: string;
  /** Whether this start of the node founds the cluster. */
  readonly isFounder: boolean;
  readonly logger: Logger;
}

/**
 * Turns authentication on for a node with `--root-token-file`, with the administrator root.
 *
 * Invariant: the node serves nobody without credentials, unless its cluster has users and authentication off
 * by its own history. That is the result of `auth disable`, or of an earlier version or configuration. Such a
 * cluster is never changed, so a restart neither revives a revoked token nor locks out its clients.
 */
export class FirstAdministrator implements RootToken {
  readonly #parts: FirstAdministratorParts;
  readonly #store: AuthStore;
  #hash: string | undefined;
  /**
   * Whether authentication that is off was meant to be. A node that replays the log may pass through such a
   * state, so only its stored state and a current one count.
   */
  #isSettled: boolean;
  #obstacle: string | undefined;

  /** @throws ConfigurationError if a founder cannot use the file, or a node that may need it finds it invalid. */
  constructor(parts: FirstAdministratorParts) {
    this.#parts = parts;
    this.#store = new AuthStore(parts.node);
    this.#isSettled = !this.#store.isOn && !this.#isNeeded;
    try {
      this.#hash = readRootToken(parts.file);
    } catch (error) {
      // A node that joins or lags learns only from its cluster that authentication is on.
      if (this.isPending && (parts.isFounder || error instanceof InvalidRootToken)) throw error;
    }
  }

  get isPending(): boolean {
    return !this.#isSettled && !this.#store.isOn;
  }

  get obstacle(): string | undefined {
    return this.isPending ? this.#obstacle : undefined;
  }

  matches(token: string | undefined): boolean {
    return token !== undefined && hashOf(token) === this.#hash;
  }

  /** Resolves when authentication is on, when the cluster is known to stay open, or when the node stops. */
  async establish(): Promise<void> {
    let isStopped = false;
    const unsubscribe = this.#parts.node.onStop(() => {
      isStopped = true;
    });
    while (!isStopped && !(await this.#attempt())) {
      await new Promise((resolve) => setTimeout(resolve, RETRY_INTERVAL_MS).unref());
    }
    unsubscribe();
  }

  /** Whether the local state is one in which this node must turn authentication on. */
  get #isNeeded(): boolean {
    const { auth } = this.#parts.node.machine;
    if (auth.isOn) return false;
    // A founder without the file may have let a client add a user first.
    const lacksRoot = this.#parts.isFounder && auth.person(ROOT)?.isAdministrator !== true;
    return !auth.hasUsers || this.#store.hasInheritedUsers || lacksRoot;
  }

  async #attempt(): Promise<boolean> {
    try {
      await this.#store.catchUp();
      if (this.#isNeeded && !(await this.#enableAuth())) return false;
      // From now on, only an administrator can turn authentication off.
      this.#isSettled = true;
      return true;
    } catch (error) {
      this.#report(error);
      return false;
    }
  }

  /** Resolves to false if the records have changed meanwhile, as when another node was faster. */
  async #enableAuth(): Promise<boolean> {
    // The file's token may have been revoked in the cluster that the data comes from.
    if (await this.#hasInheritedAdministrator()) {
      if (!(await this.#store.resumeAuth())) return false;
      this.#parts.logger.warn(
        "authentication is on, with the administrators of the recovered data instead of --root-token-file: if you lack their credentials, see `quorate runbook lost-administrator`",
      );
      return true;
    }
    this.#hash ??= readRootToken(this.#parts.file);
    if (!(await this.#store.enableAuth(ROOT, [this.#hash]))) return false;
    this.#parts.logger.info("authentication is on, with the token of --root-token-file for root");
    return true;
  }

  async #hasInheritedAdministrator(): Promise<boolean> {
    if (!this.#store.hasInheritedUsers) return false;
    return (await this.#store.all("user")).some(({ name }) => this.#store.isAdministrator(name));
  }

  #report(err: unknown): void {
    const { logger } = this.#parts;
    const isFull = err instanceof RequestError && err.code === "SPACE_EXCEEDED";
    if (!(isFull || err instanceof ConfigurationError)) {
      logger.debug({ err }, "cannot turn authentication on yet");
      return;
    }
    const obstacle = `cannot turn authentication on: ${err.message}`;
    if (obstacle !== this.#obstacle) logger.error(obstacle);
    this.#obstacle = obstacle;
  }
}
