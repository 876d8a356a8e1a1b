import type { Logger } from "pino";
import { UnknownFormat } from "../../codec/command-format.js";
import type { DataDirectory } from "../../storage/data-directory.js";
import { UnusableDataDirectory } from "../../storage/errors.js";
import type { Identity } from "../../storage/identity/identity-file.js";
import type { Part } from "../part.js";
import { disownedAdvice, memberLabel } from "./member-advice.js";
import { MemberRemoved } from "./member-removed.js";

/** Dependencies of {@link Decommission}. */
export interface DecommissionParts {
  readonly identity: Identity;
  readonly directory: DataDirectory;
  readonly logger: Logger;
  /**
   * Milliseconds from noticing the removal to calling `ended`, so that pending messages and responses can
   * still be sent.
   */
  readonly delayMs: number;
  readonly ended: (error: MemberRemoved) => void;
}

/**
 * Shuts down a node whose member was removed: marks its directory for good, and ends the process a little
 * later.
 */
export class Decommission implements Part {
  readonly #identity: Identity;
  readonly #directory: DataDirectory;
  readonly #logger: Logger;
  readonly #delayMs: number;
  readonly #ended: (error: MemberRemoved) => void;
  #timer: NodeJS.Timeout | undefined;
  #removal: MemberRemoved | undefined;

  constructor({ identity, directory, logger, delayMs, ended }: DecommissionParts) {
    this.#identity = identity;
    this.#directory = directory;
    this.#logger = logger;
    this.#delayMs = delayMs;
    this.#ended = ended;
  }

  /** The cluster has committed that this member is removed. */
  begin(reason: string): void {
    if (this.#timer !== undefined) return;
    // Persist the removal first, so that a restart does not treat this directory as that of a lagging member.
    this.#directory.identityFile.write({ ...this.#identity, standing: "removed" });
    this.#logger.warn({ reason }, "this member was removed from the cluster: shutting down permanently");
    const removal = new MemberRemoved(reason);
    this.#removal = removal;
    this.#timer = setTimeout(() => this.#ended(removal), this.#delayMs);
  }

  /**
   * The cause to report for an error that stops this node. The others may use formats that a removed node
   * does not understand: then the removal is the cause.
   */
  causeOf(error: unknown): unknown {
    return error instanceof UnknownFormat ? (this.#removal ?? error) : error;
  }

  /** This node's data are known to be wrong: no process may start on them again. */
  disqualify(reason: string): void {
    this.#logger.fatal({ reason }, "the state of this node differs from that of the majority");
    this.#directory.identityFile.write({ ...this.#identity, standing: "diverged" });
  }

  /**
   * The cluster knows this member with a different data directory, or with a newer copy of this one. No
   * process may start on it again: every start is counted, so the next one would make this copy look newer.
   * Returns the error to stop with.
   */
  disown(reason: string): UnusableDataDirectory {
    const identity = this.#identity;
    const directory = this.#directory;
    const { identityFile, path } = directory;
    const member = memberLabel(identity);
    const found = identityFile.read();
    if (found.incarnation === identity.incarnation && found.starts !== identity.starts) {
      return new UnusableDataDirectory(
        `another process was started on ${path}, the directory of ${member}, while this one was running: the file system does not enforce locks. Only one process may use the directory (${reason})`,
      );
    }
    identityFile.write({ ...identity, standing: "disowned" });
    return new UnusableDataDirectory(
      `${path} is not the newest directory of ${member}: ${reason}. ${disownedAdvice(identity.name)}`,
    );
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
