import { isEtcdRole, savedAuthRecord } from "@quorate/common/backup/auth-records";
import { levelOf } from "@quorate/common/feature-levels";
import type { Quorate } from "@quorate/sdk";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { hasFeature } from "../cluster/feature-level.js";

/** The maximum number of users and roles listed in an error message. */
const NAMED_MAX = 20;

/** Returns the minimum cluster feature level needed to restore these users and roles unchanged. */
export function requiredLevel(records: readonly string[]): number {
  if (records.length === 0) return 1;
  return levelOf(newerAccounts(records).length > 0 ? "etcdAuth" : "raisedRevisions");
}

/**
 * Converts a backup's users and roles to a form that the cluster supports.
 *
 * @throws CommandFailure listing the users and roles that require a newer cluster.
 */
export async function supportedRecords(
  client: Quorate,
  records: readonly string[],
  widenPrefixes: boolean,
): Promise<readonly string[]> {
  if (newerAccounts(records).length === 0 || (await hasFeature(client, "etcdAuth"))) return records;
  const widened = records.map(withSubtreeRules);
  const unsupported = newerAccounts(widenPrefixes ? widened : records);
  if (unsupported.length === 0) return widened;
  const names = unsupported.slice(0, NAMED_MAX).join(", ") + (unsupported.length > NAMED_MAX ? ", …" : "");
  const advice =
    newerAccounts(widened).length === 0
      ? "use --widen-prefixes to convert their rules"
      : "remove their range rules and special characters and make a new backup, or use --without-users";
  throw new CommandFailure(
    exitCode.failed,
    `nothing was restored: this cluster is below feature level ${levelOf("etcdAuth")}, which is required for ${names}. Upgrade the cluster, or ${advice}`,
  );
}

/** Returns the users and roles that require the `etcdAuth` feature. */
function newerAccounts(records: readonly string[]): string[] {
  return records.map(savedAuthRecord).flatMap((saved) => {
    if (saved?.kind !== "role" && saved?.kind !== "user") return [];
    const isNewer = !/^[\w.-]{1,64}$/.test(saved.name) || (saved.kind === "role" && isEtcdRole(saved.record));
    return isNewer ? `${saved.kind} ${JSON.stringify(saved.name)}` : [];
  });
}

/**
 * Converts a role's etcd prefix permissions on directories to subtree rules, as an older cluster stores them.
 */
function withSubtreeRules(line: string): string {
  const saved = savedAuthRecord(line);
  if (saved?.kind !== "role") return line;
  const rules = saved.record.rules.map((rule) => {
    const { deny, rights, key, end } = rule;
    const directory = key.slice(0, -1);
    const isDirectory = key.endsWith("/") && end === `${directory}0` && !/\$\{user\}/.test(key);
    return isDirectory ? { deny, rights, key: directory, recursive: true } : rule;
  });
  const record = { administrator: saved.record.administrator, rules };
  return JSON.stringify({ auth: "role", name: saved.name, record });
}
