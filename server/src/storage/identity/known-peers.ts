import { existsSync } from "node:fs";
import { UnusableDataDirectory } from "../errors.ts";
import { isMissingPath } from "../file-presence.ts";
import { KeptFile } from "../kept-file.ts";
import { findOsError } from "../os-error.ts";
import { replaceAdvice } from "./member-advice.ts";

const FORMAT = 1;

/**
 * The file `peers.json`: the incarnation (data directory) with which each other initial member first
 * registered, and each member's newest start lineage, in the transport's encoding.
 *
 * Invariant: a member participates in Raft only after every other initial member has durably stored its
 * incarnation. So if it loses its disk and returns with another incarnation, its peers know that it may have
 * voted.
 */
export class KnownPeers {
  readonly kept: KeptFile;
  readonly #incarnations = new Map<number, string>();
  readonly #lives = new Map<number, string>();
  readonly #ips = new Map<number, string>();
  readonly #formerIps = new Map<number, string>();

  /**
   * @throws UnusableDataDirectory if the file is unreadable, because ignoring its contents would be unsafe.
   */
  constructor(file: string) {
    this.kept = new KeptFile(file);
    if (!existsSync(file)) return;
    try {
      const found = JSON.parse(this.kept.read()) as unknown;
      const { peers, lives, ips, formerIps } = recordsOf(found);
      for (const [id, ip] of ips) this.#ips.set(id, ip);
      for (const [id, ip] of formerIps) this.#formerIps.set(id, ip);
      for (const [id, incarnation] of peers) this.#incarnations.set(id, incarnation);
      for (const [id, lineage] of lives) this.#lives.set(id, lineage);
    } catch (cause) {
      if (findOsError(cause) !== undefined) throw cause;
      throw new UnusableDataDirectory(
        `${file} cannot be read: ${String(cause)}. Restore the whole directory, or ${replaceAdvice()}`,
        { cause },
      );
    }
  }

  /** The recorded incarnation (data directory ID) of a member. */
  incarnationOf(id: number): string | undefined {
    return this.#incarnations.get(id);
  }

  /**
   * Durably records a member's data directory ID, unless one is recorded already. Returns the recorded ID.
   */
  recordIncarnation(id: number, incarnation: string): string {
    const known = this.#incarnations.get(id);
    if (known !== undefined) return known;
    this.#write(new Map([...this.#incarnations, [id, incarnation]]), this.#lives);
    this.#incarnations.set(id, incarnation);
    return incarnation;
  }

  /** A member's latest recorded process start, as an encoded `StartLineage`. */
  lineageOf(id: number): string | undefined {
    return this.#lives.get(id);
  }

  /** The number of members with a recorded process start. */
  get lineageCount(): number {
    return this.#lives.size;
  }

  /** Durably records a member's latest process start, and drops the records that are no longer needed. */
  recordLineage(id: number, lineage: string, isNeeded: (id: number) => boolean): void {
    const lives = new Map([...this.#lives].filter(([other]) => isNeeded(other)).concat([[id, lineage]]));
    try {
      this.#write(this.#incarnations, lives);
    } catch (error) {
      // A leader whose directory is gone may need this member in order to hand over. If the directory
      // returns, it has the earlier start, as if this node had been down meanwhile.
      if (!isMissingPath(error)) throw error;
    }
    this.#lives.clear();
    for (const [each, text] of lives) this.#lives.set(each, text);
  }

  /** Returns the IP address at which a member was last reached, and then the one before it. */
  ipsOf(id: number): string[] {
    return [this.#ips.get(id), this.#formerIps.get(id)].filter((ip) => ip !== undefined);
  }

  /** Records where a member was reached, and drops the addresses that are no longer needed. Never throws. */
  recordIp(id: number, ip: string, isNeeded: (id: number) => boolean): void {
    const former = this.#ips.get(id);
    if (former === ip) return;
    for (const ips of [this.#ips, this.#formerIps]) {
      for (const other of ips.keys()) if (!isNeeded(other)) ips.delete(other);
    }
    if (former !== undefined) this.#formerIps.set(id, former);
    this.#ips.set(id, ip);
    try {
      this.#write(this.#incarnations, this.#lives);
    } catch {
      // Ignore the error: the address only avoids waiting for DNS, and other writes will report a failing
      // disk.
    }
  }

  #write(incarnations: ReadonlyMap<number, string>, lives: ReadonlyMap<number, string>): void {
    const peers = Object.fromEntries(incarnations);
    // A file from an old release may lack the process starts and IP addresses.
    const value = {
      format: FORMAT,
      peers,
      ...(lives.size === 0 ? {} : { lives: Object.fromEntries(lives) }),
      ...(this.#ips.size === 0 ? {} : { ips: Object.fromEntries(this.#ips) }),
      ...(this.#formerIps.size === 0 ? {} : { formerIps: Object.fromEntries(this.#formerIps) }),
    };
    this.kept.write(`${JSON.stringify(value, undefined, 2)}\n`);
  }
}

function recordsOf(found: unknown): Record<"peers" | "lives" | "ips" | "formerIps", [number, string][]> {
  if (typeof found !== "object" || found === null || !("format" in found) || !("peers" in found)) {
    throw new Error("it is not a list of peers");
  }
  if (found.format !== FORMAT) throw new Error(`it has format ${String(found.format)}, not ${FORMAT}`);
  return {
    peers: textsOf(found.peers),
    lives: "lives" in found ? textsOf(found.lives) : [],
    ips: "ips" in found ? textsOf(found.ips) : [],
    formerIps: "formerIps" in found ? textsOf(found.formerIps) : [],
  };
}

/** Parses an object that maps member IDs to strings. */
function textsOf(found: unknown): [number, string][] {
  if (typeof found !== "object" || found === null) throw new Error("it is not a list of peers");
  return Object.entries(found).map(([id, text]) => {
    if (!Number.isSafeInteger(Number(id)) || typeof text !== "string") throw new Error(`peer ${id}`);
    return [Number(id), text];
  });
}
