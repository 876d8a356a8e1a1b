import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { UnusableDataDirectory } from "../errors.ts";
import { KeptFile } from "../kept-file.ts";
import { findOsError } from "../os-error.ts";
import { replaceAdvice } from "./member-advice.ts";

/**
 * Version of the layout and content of the data directory. Since 3 the log is a folder of segments; an older
 * directory is converted when its log is opened.
 */
export const DATA_FORMAT = 3;

/** The oldest version that can be read. */
const DATA_FORMAT_MIN = 2;

/**
 * The member's lifecycle stage. `fresh`: it has not voted or acknowledged anything, and must not until the
 * cluster has recorded it. `formed`: it participates. The others are final: `removed` from the cluster;
 * `diverged`, its state was found to be wrong; `disowned`, the cluster knows another copy of its directory.
 */
export type MemberState = "fresh" | "formed" | "removed" | "diverged" | "disowned";

const standings: readonly unknown[] = [
  "fresh",
  "formed",
  "removed",
  "diverged",
  "disowned",
] satisfies MemberState[];

/** An initial member of a cluster. */
export interface Founder {
  readonly id: number;
  readonly name: string;
  readonly address: string;
}

/** The origin of a directory that a restore or recovery has made. */
export interface Restored {
  /** The history ID of the data, or "" if they had none. */
  readonly history: string;
  /** The names of the members of the cluster that the data came from. */
  readonly members: readonly string[];
  /** Those members with their peer addresses, if this node has the address of one. Otherwise it may be a drill. */
  readonly peers?: readonly Omit<Founder, "id">[];
  /** Whether the operator has chosen this node to start the new cluster. */
  readonly isChosen: boolean;
}

/** Which member a data directory belongs to. */
export interface Identity {
  readonly clusterId: number;
  readonly memberId: number;
  readonly name: string;
  /**
   * The random ID of this directory, in hexadecimal. A member that lost its disk returns with a different ID.
   */
  readonly incarnation: string;
  readonly standing: MemberState;
  /** Why the directory is `disowned`. Versions up to 0.3 record no reason, and their mark may be mistaken. */
  readonly reason?: string;
  /** The number of process starts on this directory; 0 if only versions that do not count starts have run. */
  readonly starts: number;
  /**
   * Random hexadecimal IDs of the most recent starts, newest first. They distinguish copies of the directory.
   */
  readonly nonces: readonly string[];
  /** The cluster's initial members. Empty if this node joined later. */
  readonly founders: readonly Founder[];
  /** Present from a restore or recovery until the node first serves. */
  readonly restored?: Restored | undefined;
}

/** The file `identity.json` of a data directory. */
export class IdentityFile {
  /** Remembers what this process wrote last. */
  readonly kept: KeptFile;
  readonly #file: string;
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    this.#file = join(directory, "identity.json");
    this.kept = new KeptFile(this.#file);
  }

  get exists(): boolean {
    return existsSync(this.#file);
  }

  /** @throws UnusableDataDirectory when it cannot be read or was written by another version. */
  read(): Identity {
    return this.#parse().identity;
  }

  #parse(): { readonly format: number; readonly identity: Identity } {
    let found: unknown;
    try {
      found = JSON.parse(readFileSync(this.#file, "utf8"));
    } catch (cause) {
      if (findOsError(cause) !== undefined) throw cause;
      throw new UnusableDataDirectory(`${this.#file} is damaged (${String(cause)}): ${replaceAdvice()}`, {
        cause,
      });
    }
    const format = isRecord(found) ? found.format : undefined;
    if (typeof format !== "number" || format < DATA_FORMAT_MIN || format > DATA_FORMAT) {
      throw new UnusableDataDirectory(
        `${this.#directory} has data format ${String(format)}, but this version of Quorate reads formats ${DATA_FORMAT_MIN} to ${DATA_FORMAT}: use the version that wrote it`,
      );
    }
    if (!isIdentity(found)) {
      throw new UnusableDataDirectory(`${this.#file} does not identify the directory's member`);
    }
    const { clusterId, memberId, name, incarnation, standing, starts = 0, nonces = [], founders } = found;
    const reason = isText(found.reason) && { reason: found.reason };
    const restored = found.restored !== undefined && { restored: found.restored };
    const always = { clusterId, memberId, name, incarnation, standing, starts, nonces, founders };
    return { format, identity: { ...always, ...reason, ...restored } };
  }

  /**
   * Durably upgrades the directory's format marker, so that older versions refuse to start instead of
   * concluding that the log is missing.
   */
  modernize(): void {
    if (this.exists && this.#parse().format < DATA_FORMAT) this.write(this.read());
  }

  /** Writes the identity durably. */
  write(identity: Identity): void {
    this.kept.write(`${JSON.stringify({ format: DATA_FORMAT, ...identity }, undefined, 2)}\n`);
  }

  /**
   * Removes the identity file of a directory that no longer belongs to a member. Does not sync the removal.
   */
  remove(): void {
    for (const file of [`${this.#file}.new`, this.#file]) rmSync(file, { force: true });
  }
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

/** Fields that earlier versions did not write. */
type Counted = "starts" | "nonces";

function isText(value: unknown): value is string {
  return typeof value === "string";
}

function isIdentity(value: unknown): value is Omit<Identity, Counted> & Partial<Pick<Identity, Counted>> {
  return (
    isRecord(value) &&
    Number.isSafeInteger(value.clusterId) &&
    Number.isSafeInteger(value.memberId) &&
    typeof value.name === "string" &&
    typeof value.incarnation === "string" &&
    standings.includes(value.standing) &&
    (value.starts === undefined || Number.isSafeInteger(value.starts)) &&
    (value.nonces === undefined || (Array.isArray(value.nonces) && value.nonces.every(isText))) &&
    Array.isArray(value.founders) &&
    value.founders.every(isFounder) &&
    (value.restored === undefined || isRestored(value.restored))
  );
}

function isRestored(value: unknown): value is Restored {
  return (
    isRecord(value) &&
    isText(value.history) &&
    Array.isArray(value.members) &&
    value.members.every(isText) &&
    (value.peers === undefined || (Array.isArray(value.peers) && value.peers.every(isPeer))) &&
    typeof value.isChosen === "boolean"
  );
}

function isPeer(value: unknown): boolean {
  return isRecord(value) && isText(value.name) && isText(value.address);
}

function isFounder(value: unknown): value is Founder {
  return isRecord(value) && Number.isSafeInteger(value.id) && isPeer(value);
}
