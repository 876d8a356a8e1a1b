import { parseEdited } from "#common/recipes/config-rules";
import { readStoredState } from "#common/recipes/config-state";
import { ConfigPaths, configDirectoryOf } from "#common/recipes/configurations";
import type { MutationOptions, Quorate } from "#sdk";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { textIn } from "../../files/text.ts";
import type { Terminal } from "../../terminal.ts";
import { listEntries } from "../keys/listing.ts";
import { isJson, openConfig } from "./documents.ts";
import { checkFlags } from "./flags.ts";

/**
 * Publishes the edited value of a configuration's document or schema. Returns undefined for any other key.
 *
 * @throws CompareFailed when the key's mod revision is no longer `modRevision`.
 */
export async function publishEdited(
  client: Quorate,
  terminal: Terminal,
  {
    key,
    value,
    modRevision,
  }: { readonly key: string; readonly value: Uint8Array; readonly modRevision: number },
  fenced: Pick<MutationOptions, "fence">,
): Promise<{ readonly revision: number } | undefined> {
  const path = configDirectoryOf(key);
  if (path === undefined) return undefined;
  const paths = new ConfigPaths(path);
  const name = paths.documentAt(key);
  if (name !== undefined && !(await isConfiguration(client, paths))) return undefined;
  if (name !== undefined && !isJson(new TextDecoder().decode(value))) {
    const listed = await Promise.all([path, paths.versions].map((each) => listEntries(client, each, {})));
    const { documents, versions } = readStoredState(paths, listed.flat());
    // Only a key that is JSON, or that has been published, is known to be a document.
    const isText = documents.get(name)?.value === undefined && versions.newest?.documents[name] === undefined;
    if (isText) return void terminal.error(`note: ${key} is not JSON, so it is written as by \`put\``);
  }
  const edited = parseEdited(key, textIn(value, key));
  if ("problem" in edited) throw new CommandFailure(exitCode.failed, edited.problem);
  const config = await openConfig(client, path, name === undefined ? [] : [name], terminal);
  const [present] = config.versions();
  if (((await client.get(key))?.modRevision ?? 0) !== modRevision) {
    const { CompareFailed } = await import("#sdk");
    throw new CompareFailed(`${key} has changed`, undefined);
  }
  if (name === undefined) return config.keepSchema(Object(edited.value), fenced);
  const change = { [name]: edited.value };
  await checkFlags(path, present?.documents.flags, change.flags, terminal);
  return config.publish(change, { ifRevision: present?.revision, ...fenced });
}

async function isConfiguration(client: Quorate, { versions, schema }: ConfigPaths): Promise<boolean> {
  try {
    const { nodes } = await client.list(versions, { limit: 1, keysOnly: true });
    return nodes.length > 0 || (await client.get(schema)) !== undefined;
  } catch (error) {
    // The user may have access to the one key only, or its directory may be too long to have versions.
    const codes = ["PERMISSION_DENIED", "INVALID_ARGUMENT", "TOO_LARGE"] as const;
    if (codes.some((code) => hasCode(error, code))) return false;
    throw error;
  }
}
