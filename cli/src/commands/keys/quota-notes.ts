import { directoryOf, isInside } from "#common/key-paths";
import type { Quorate } from "#sdk";
import { hasCode } from "../../errors/has-code.ts";
import { type Relocation, relocated } from "./relocation.ts";

/** The lines that name the quotas which a move has left behind. Never rejects, because the move is done. */
export async function quotaNotes(
  client: Quorate,
  relocation: Relocation,
  moved: readonly string[],
): Promise<string[]> {
  const { from } = relocation;
  try {
    return (await quotasInside(client, from, moved)).map(
      (path) =>
        `quorate: the quota of ${path} stays there: use \`quorate quota set\` for ${relocated(path, relocation)}`,
    );
  } catch {
    return [`quorate: any quotas at and below ${from} stay there; they could not be read`];
  }
}

async function quotasInside(client: Quorate, root: string, keys: readonly string[]): Promise<string[]> {
  try {
    return (await client.quota.list()).map(({ path }) => path).filter((path) => isInside(path, root));
  } catch (error) {
    if (!hasCode(error, "PERMISSION_DENIED")) throw error;
  }
  // A user who may not list the whole store can still ask for the quotas that covered the keys.
  const paths = new Set([root]);
  for (const key of keys)
    for (let path = key; isInside(path, root) && !paths.has(path); path = directoryOf(path)) paths.add(path);
  const found: string[] = [];
  for (const path of paths) if ((await client.quota.get(path)) !== undefined) found.push(path);
  return found;
}
