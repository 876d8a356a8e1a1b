import type { Logger } from "pino";
import { UnusableDataDirectory } from "../../storage/errors.ts";
import type { Identity } from "../../storage/identity/identity-file.ts";
import { addAdvice, memberLabel, replaceAdvice } from "../../storage/identity/member-advice.ts";
import { introduceTo } from "../../transport/acquaint-call.ts";
import type { Dialling } from "../../transport/dialling.ts";
import { type Handshake, reportsRemoval } from "../../transport/handshake.ts";
import { callProblem } from "../../transport/peer-channel.ts";
import type { PeerAddress } from "../../transport/peers.ts";

/** Initial and maximum delay, in milliseconds, before retrying an unresponsive member. */
const RETRY_MIN_MS = 50;
const RETRY_MAX_MS = 500;
/** Milliseconds between two log lines about the members that the node waits for. */
const PROGRESS_INTERVAL_MS = 5_000;
/** The status of a member that has not been contacted yet. */
const NOT_CONTACTED = "not contacted yet";

/** Dependencies of {@link ClusterBootstrap}. */
export interface ClusterBootstrapParts {
  /** The other initial members. */
  readonly others: readonly PeerAddress[];
  readonly handshake: Omit<Handshake, "to">;
  readonly logger: Logger;
  /** Settings for connecting to the other members. */
  readonly dialling: Dialling;
  /** Called with a description of what the node waits for. */
  readonly onWaiting: (reason: string) => void;
  /** The data directory and its member, for error messages. */
  readonly directory: string;
  readonly self: Pick<Identity, "name" | "memberId">;
}

/**
 * Starts a node with an empty data directory in a new cluster. The node does not participate until every
 * other initial member has recorded its incarnation (data directory ID), and none knew a different one. The
 * directory may be empty because the disk was lost, and a node that forgot its votes and acknowledgements
 * could help elect a leader that lacks committed entries.
 */
export class ClusterBootstrap {
  readonly #parts: ClusterBootstrapParts;
  /** Members that have not confirmed yet, each with the error from the last attempt. */
  readonly #waiting = new Map<string, string>();
  readonly #timers = new Set<NodeJS.Timeout>();
  #progress: NodeJS.Timeout | undefined;
  #stopped = false;

  constructor(parts: ClusterBootstrapParts) {
    this.#parts = parts;
  }

  /**
   * Resolves when every member has confirmed. Never resolves if `stop` is called first.
   * @throws UnusableDataDirectory if a member has recorded a different data directory for this node.
   */
  async run(): Promise<void> {
    for (const { name } of this.#parts.others) this.#waiting.set(name, NOT_CONTACTED);
    this.#reportProgress();
    this.#progress = setInterval(() => this.#logProgress(), PROGRESS_INTERVAL_MS);
    try {
      await Promise.all(this.#parts.others.map((peer) => this.#acquaint(peer)));
    } finally {
      this.stop();
    }
  }

  /** Stops contacting the other members. */
  stop(): void {
    this.#stopped = true;
    clearInterval(this.#progress);
    for (const timer of this.#timers) clearTimeout(timer);
  }

  async #acquaint({ id, name, address }: PeerAddress): Promise<void> {
    for (let retryMs = RETRY_MIN_MS; ; retryMs = Math.min(2 * retryMs, RETRY_MAX_MS)) {
      const known = await this.#request(address, id, name);
      if (known === this.#parts.handshake.incarnation) break;
      if (known !== undefined) throw this.#forgotten(name);
      await this.#pause(retryMs);
    }
    this.#waiting.delete(name);
    this.#reportProgress();
  }

  /**
   * Returns the incarnation that the given member has recorded for this node; undefined if it did not
   * respond.
   */
  async #request(address: string, id: number, name: string): Promise<string | undefined> {
    try {
      return await introduceTo(address, this.#parts.dialling, { ...this.#parts.handshake, to: id });
    } catch (error) {
      if (reportsRemoval(error, this.#parts.handshake)) {
        throw new UnusableDataDirectory(
          `${name} reports that ${memberLabel(this.#parts.self)} was removed from the cluster: ${this.#parts.directory} was left empty. To rejoin the cluster, ${addAdvice(this.#parts.self.name)}`,
        );
      }
      const problem = callProblem(error);
      const before = this.#waiting.get(name);
      this.#waiting.set(name, problem);
      if (before !== problem) {
        this.#parts.logger.info({ member: name, problem }, this.#waitReason());
        this.#reportProgress();
      }
      return undefined;
    }
  }

  async #pause(ms: number): Promise<void> {
    await new Promise<void>((resolve) => {
      if (this.#stopped) return;
      const timer = setTimeout(() => {
        this.#timers.delete(timer);
        resolve();
      }, ms);
      this.#timers.add(timer);
    });
  }

  #waitReason(): string {
    const names = [...this.#waiting.keys()].sort().join(", ");
    return `waiting for ${names}: a new cluster needs all its members at its first start`;
  }

  #reportProgress(): void {
    if (this.#waiting.size === 0) return;
    const problems = [...this.#waiting].filter(([, problem]) => problem !== NOT_CONTACTED);
    const details = problems.map(([name, problem]) => `; ${name}: ${problem}`);
    this.#parts.onWaiting([this.#waitReason(), ...details].join(""));
  }

  #logProgress(): void {
    this.#parts.logger.info({ problems: Object.fromEntries(this.#waiting) }, this.#waitReason());
  }

  #forgotten(informant: string): UnusableDataDirectory {
    const { directory, self } = this.#parts;
    return new UnusableDataDirectory(
      `this node's data directory is new, but ${informant} knows a different one for this member: ${memberLabel(self)} has lost its votes and its log, and must not vote again under this id. ${directory} was left empty. Restore the latest data directory of that member, or ${replaceAdvice(self.name)}. If \`quorate inspect\` shows that the other members have no keys either, empty all their directories instead`,
    );
  }
}
