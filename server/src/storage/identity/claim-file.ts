import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { syncDirectory, writeDurably } from "../durable-file.ts";
import { UnusableDataDirectory } from "../errors.ts";

const FORMAT = 1;

/** A request to make a user an administrator, written by `quorate auth regain` on the node's machine. */
export interface AdministratorClaim {
  readonly user: string;
  /** The issued token's id, SHA-256 hash, and creation time in ms since 1970. */
  readonly id: string;
  readonly hash: string;
  readonly createdMs: number;
}

/**
 * The file `administrator.json`, which `quorate auth regain` writes to the data directory for the node's next
 * start.
 */
export class ClaimFile {
  readonly path: string;
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
    this.path = join(directory, "administrator.json");
  }

  /**
   * Reads the file, or returns undefined if it does not exist. Operating system errors are rethrown
   * unchanged.
   * @throws UnusableDataDirectory if its content is invalid.
   */
  read(): AdministratorClaim | undefined {
    if (!existsSync(this.path)) return undefined;
    const text = readFileSync(this.path, "utf8");
    const claim = claimIn(text);
    if (claim === undefined) throw new UnusableDataDirectory(`${this.path} is not valid: delete it`);
    return claim;
  }

  /** The change is durable when this returns. */
  write(claim: AdministratorClaim): void {
    writeDurably(this.path, `${JSON.stringify({ format: FORMAT, ...claim }, undefined, 2)}\n`);
  }

  /** The change is durable when this returns. */
  remove(): void {
    rmSync(this.path, { force: true });
    syncDirectory(this.#directory);
  }
}

function claimIn(text: string): AdministratorClaim | undefined {
  let found: unknown;
  try {
    found = JSON.parse(text);
  } catch {
    return undefined;
  }
  if (typeof found !== "object" || found === null) return undefined;
  const { format, user, id, hash, createdMs } = found as Record<string, unknown>;
  const isClaim =
    format === FORMAT &&
    typeof user === "string" &&
    typeof id === "string" &&
    typeof hash === "string" &&
    /^[0-9a-f]{64}$/.test(hash) &&
    typeof createdMs === "number";
  return isClaim ? { user, id, hash, createdMs } : undefined;
}
