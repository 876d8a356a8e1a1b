import type { X509Certificate } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { certificatesOf, expiryOf } from "#common/certificate-expiry";
import { writeAtomic } from "../../files/atomic-write.ts";
import { parsed } from "./files.ts";

/**
 * The file with the certificates that a node had before its current ones. A machine that missed a renewal
 * still has them, so they are revoked together with the node.
 */
export function replacedPath(dir: string, node: string): string {
  return join(dir, `${node}.replaced`);
}

/** Reads the node's earlier certificates. @throws CommandFailure (usage). */
export function replacedCertificates(dir: string, node: string): X509Certificate[] {
  const path = replacedPath(dir, node);
  return existsSync(path) ? parsed(path, () => certificatesOf(readFileSync(path, "utf8"))) : [];
}

/** Records certificates that are about to be replaced, and forgets those that have expired. */
export async function recordReplaced(
  dir: string,
  node: string,
  old: readonly X509Certificate[],
): Promise<void> {
  if (old.length === 0) return;
  const valid = [...replacedCertificates(dir, node), ...old].filter((each) => expiryOf(each) > Date.now());
  const text = [...new Set(valid.map(String))].join("");
  await writeAtomic(replacedPath(dir, node), (draft) => writeFileSync(draft, text));
}
