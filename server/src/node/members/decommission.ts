import type { Logger } from "pino";
import { UnknownFormat } from "../../codec/command-format.ts";
import type { DataDirectory } from "../../storage/data-directory.ts";
import { UnusableDataDirectory } from "../../storage/errors.ts";
import type { Identity } from "../../storage/identity/identity-file.ts";
import { disownedError, memberLabel } from "../../storage/identity/member-advice.ts";
import type { Part } from "../part.ts";
import { MemberRemoved } from "./member-removed.ts";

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
 * Shuts down a node whose member was removed. Permanently marks its data directory, and exits after a short
 * delay.
 */
export class Decommission implements Part {
  readonly #parts: DecommissionParts;
  #timer: NodeJS.Timeout | undefined;
  #removal: MemberRemoved | undefined;

  constructor(parts: DecommissionParts) {
    this.#parts = parts;
  }

  /** Starts the shutdown. Called once this member's removal is committed. */
  begin(reason: string): void {
    if (this.#timer !== undefined) return;
    // Persist the removal first, so that a restart does not treat this directory as that of a lagging member.
    const { directory, identity, logger, ended, delayMs } = this.#parts;
    directory.identityFile.write({ ...identity, standing: "removed" });
    logger.warn({ reason }, "this member was removed from the cluster: shutting down permanently");
    const removal = new MemberRemoved(reason);
    this.#removal = removal;
    this.#timer = setTimeout(() => ended(removal), delayMs);
  }

  /**
   * Returns the cause to report for a fatal error. A removed node may fail on a newer format that the
   * remaining members have adopted; in that case the removal is reported.
   */
  causeOf(error: unknown): unknown {
    return error instanceof UnknownFormat ? (this.#removal ?? error) : error;
  }

  /** Marks the data directory as invalid, so that no process starts from it again. */
  disqualify(reason: string): void {
    this.#parts.logger.fatal({ reason }, "the state of this node differs from that of the majority");
    this.#parts.directory.identityFile.write({ ...this.#parts.identity, standing: "diverged" });
  }

  /**
   * Called when the cluster has recorded a different data directory for this member, or a newer copy of this
   * one. Marks the directory as unusable, because another start would increment its start count and make it
   * look newer. Returns the fatal error.
   */
  disown(reason: string): UnusableDataDirectory {
    const { identity, directory } = this.#parts;
    const { identityFile, path } = directory;
    const member = memberLabel(identity);
    const found = identityFile.read();
    if (found.incarnation === identity.incarnation && found.starts !== identity.starts) {
      return new UnusableDataDirectory(
        `another process was started on ${path}, the directory of ${member}, while this one was running: the file system does not enforce locks. Only one process may use the directory (${reason})`,
      );
    }
    identityFile.write({ ...identity, standing: "disowned", reason });
    return disownedError(path, { ...identity, reason });
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
