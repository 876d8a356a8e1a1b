import type { BackupHeader, BackupLease } from "#common/backup/archive";
import { administratorsIn, savedAuthRecord } from "#common/backup/auth-records";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { VALUE_BYTES_MAX } from "../../files/read-input.ts";
import { isKeyName } from "../keys/foreign-names.ts";
import { isLeaseId } from "../lease/lease-id.ts";
import { type OpenBackup, openBackup } from "./archive.ts";
import type { BackupSource } from "./source.ts";

/** A backup that passed the checks, and the number of its keys. */
export interface CheckedBackup extends Omit<OpenBackup, "keys"> {
  readonly keys: number;
}

/**
 * Reads a backup to its end, and makes every check that does not depend on the target cluster. Both `backup
 * verify` and `backup restore` call this, so a backup that verifies can be restored.
 *
 * @throws CommandFailure when it is truncated or damaged, or holds something that a cluster would reject.
 */
export async function checkBackup(source: BackupSource): Promise<CheckedBackup> {
  const { op } = await import("#sdk");
  let problem: string | undefined;
  const backup = await openBackup(source, (lease) => {
    if (!isLease(lease)) problem = "a lease is invalid";
  });
  let keys = 0;
  for await (const { key, value } of backup.keys) {
    keys += 1;
    if (!isKeyName(key)) problem ??= `key ${keys} has an invalid name`;
    if (value.length > VALUE_BYTES_MAX) problem ??= `key ${keys}: its value exceeds ${VALUE_BYTES_MAX} bytes`;
    try {
      op.put(key, value);
    } catch (error) {
      problem ??= `key ${keys}: ${error instanceof Error ? error.message : String(error)}`;
    }
  }
  // Reported only after the checksum is verified, because a checksum error explains corruption better.
  problem ??= problemOfHead(backup.head) ?? problemOfUsers(backup);
  if (problem === undefined) return { ...backup, keys };
  throw new CommandFailure(
    exitCode.failed,
    `${source.name} cannot be restored: ${problem}. If a newer version made it, use that version; \`quorate backup export\` prints its keys`,
  );
}

function problemOfHead({ revision, quotas, history, continues = [] }: BackupHeader): string | undefined {
  if (!areIntegersAtLeast(0, revision)) return "its revision is invalid";
  const isQuota = ({ path, keysMax, bytesMax }: BackupHeader["quotas"][number]): boolean =>
    typeof path === "string" && (path === "/" || isKeyName(path)) && areIntegersAtLeast(0, keysMax, bytesMax);
  if (!isListOf(quotas, isQuota)) return "a quota is invalid";
  const isHistory = (id: string): boolean => /^[0-9a-f]{16}$/.test(id);
  if (isListOf(continues, isHistory) && (!history || isHistory(history))) return undefined;
  return "a history ID is invalid";
}

function isLease({ id, ttlMs, remainingMs, user }: BackupLease): boolean {
  return typeof user === "string" && isLeaseId(id) && areIntegersAtLeast(1, ttlMs, remainingMs);
}

function problemOfUsers({ head, authRecords = [] }: OpenBackup): string | undefined {
  const records = authRecords.map(savedAuthRecord);
  const invalid = records.indexOf(undefined);
  if (invalid >= 0) return `the user, role, password or token on line ${invalid + 2} is invalid`;
  if (head.auth?.enabled !== true || records.length === 0) return undefined;
  const administrators = administratorsIn(records.filter((record) => record !== undefined));
  return administrators.size > 0 ? undefined : "authentication is on, but no user is an administrator";
}

function areIntegersAtLeast(least: number, ...numbers: readonly number[]): boolean {
  return numbers.every((number) => Number.isSafeInteger(number) && number >= least);
}

function isListOf<Item>(items: readonly Item[], isValid: (item: Item) => boolean): boolean {
  return Array.isArray(items) && items.every((item) => item !== null && isValid(item));
}
