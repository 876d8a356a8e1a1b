import type { X509Certificate } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { writeAtomic } from "../../files/atomic-write.ts";
import { certificatesIn } from "./files.ts";

/**
 * The file with the CAs that are being replaced. Only the operator knows when all machines have the new ones,
 * and deletes it then.
 */
export function oldAuthoritiesPath(dir: string): string {
  return join(dir, "old-cas.pem");
}

/** Reads the CAs that are being replaced. @throws CommandFailure (usage). */
export function oldAuthorities(dir: string): X509Certificate[] {
  return certificatesIn(oldAuthoritiesPath(dir));
}

/** Records that these CAs are being replaced. */
export async function recordOldAuthorities(dir: string, old: readonly X509Certificate[]): Promise<void> {
  if (old.length === 0) return;
  const text = [...new Set([...oldAuthorities(dir), ...old].map(String))].join("");
  await writeAtomic(oldAuthoritiesPath(dir), (draft) => writeFileSync(draft, text));
}
