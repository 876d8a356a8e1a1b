import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Terminal } from "../../terminal.js";
import { checkAuthorities, readCertificate } from "../cert/files.js";
import { certificateFiles, certificateNames } from "../cert/node-certificates.js";
import { revokeFiles } from "../cert/revoke.js";
import { AdminContext } from "./admin-context.js";
import { readPlan, withoutNodes, writePlan } from "./cluster-plan.js";
import { ADMIN_FOLDER } from "./layout.js";

/**
 * Revokes and deletes the certificates of former members, deletes their folders, and takes them out of the
 * context and the plan. The plan is saved last, so that an interrupted command can be repeated.
 *
 * @throws CommandFailure (usage).
 */
export async function removeNodes(dir: string, names: readonly string[], terminal: Terminal): Promise<void> {
  const admin = join(dir, ADMIN_FOLDER);
  const before = readPlan(admin);
  const plan = withoutNodes(before, names);
  checkAuthorities(admin);
  const context = new AdminContext(admin);
  for (const name of names) {
    const folder = join(dir, name);
    await revokeFiles(
      admin,
      certificateFiles(name, admin, folder).filter((file) => isCertificateOf(name, file)),
    );
    for (const file of Object.values(certificateNames(name))) {
      for (const ending of ["crt", "key"]) rmSync(join(admin, `${file}.${ending}`), { force: true });
    }
    removeFolder(folder, terminal);
  }
  await context.follow(before, plan);
  await writePlan(admin, plan);
}

/** A file that was copied to the wrong folder must not get another node revoked. */
function isCertificateOf(name: string, file: string): boolean {
  return existsSync(file) && readCertificate(file).subject === `CN=${name}`;
}

function removeFolder(folder: string, terminal: Terminal): void {
  if (!existsSync(folder)) return;
  if (readdirSync(folder, { withFileTypes: true }).every((entry) => entry.isFile())) {
    rmSync(folder, { recursive: true });
  } else {
    terminal.error(`quorate: ${folder} may contain data or backups, so it was kept: delete it yourself`);
  }
}
