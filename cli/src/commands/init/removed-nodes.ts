import { existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Terminal } from "../../terminal.ts";
import { certificatesFor, checkAuthorities } from "../cert/files.ts";
import { certificateFiles, certificateNames } from "../cert/node-certificates.ts";
import { replacedCertificates, replacedPath } from "../cert/replaced-certificates.ts";
import { revokeSigned } from "../cert/revoke.ts";
import { AdminContext } from "./admin-context.ts";
import { readPlan, withoutNodes, writePlan } from "./cluster-plan.ts";
import { ADMIN_FOLDER } from "./layout.ts";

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
    // A file that was copied to the wrong folder must not get another node revoked.
    const current = certificatesFor(name, certificateFiles(name, admin, folder));
    const all = [...current, ...replacedCertificates(admin, name)];
    await revokeSigned(admin, all);
    rmSync(replacedPath(admin, name), { force: true });
    for (const file of Object.values(certificateNames(name))) {
      for (const ending of ["crt", "key"]) rmSync(join(admin, `${file}.${ending}`), { force: true });
    }
    removeFolder(folder, terminal);
  }
  await context.follow(before, plan);
  await writePlan(admin, plan);
}

function removeFolder(folder: string, terminal: Terminal): void {
  if (!existsSync(folder)) return;
  if (readdirSync(folder, { withFileTypes: true }).every((entry) => entry.isFile())) {
    rmSync(folder, { recursive: true });
  } else {
    terminal.error(`quorate: ${folder} may contain data or backups, so it was kept: delete it yourself`);
  }
}
