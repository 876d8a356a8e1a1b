import { isDeepStrictEqual } from "node:util";
import { shellWord } from "#common/shell-word";
import type { Quorate, RoleRule } from "#sdk";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { flagsOf } from "./role.ts";

/**
 * Creates a role with these rules, and a user with that role, both named `name`. Either may already exist
 * exactly like that, so that the call can be repeated.
 *
 * @throws CommandFailure, without changing anything, if one of them exists with other permissions.
 */
export async function ensureAccount(
  { auth }: Quorate,
  name: string,
  rules: readonly Required<RoleRule>[],
): Promise<void> {
  const wanted = { administrator: false, rules };
  const role = (await auth.listRoles()).find((each) => each.name === name);
  const user = (await auth.listUsers()).find((each) => each.name === name);
  if (role !== undefined && !isDeepStrictEqual(new Set(flagsOf(role)), new Set(flagsOf(wanted)))) {
    throw new CommandFailure(
      exitCode.failed,
      `the role ${name} exists with other rules: choose another name, or first replace them with \`quorate role set ${shellWord(name)} ${flagsOf(wanted).join(" ")}\``,
    );
  }
  if (user?.roles.some((each) => each !== name)) {
    throw new CommandFailure(
      exitCode.failed,
      `the user ${name} exists with other roles: choose another name, or run \`quorate token create ${shellWord(name)}\` for a token with those roles`,
    );
  }
  if (role === undefined) await auth.setRole(name, wanted);
  await auth.setUser(name, [name], { requestsPerSecondMax: user?.requestsPerSecondMax });
}
