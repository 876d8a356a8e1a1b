import { X509Certificate } from "node:crypto";
import { shellWord } from "#common/shell-word";
import type { Quorate } from "#sdk";
import { currentTls, type GlobalOptions } from "../../arguments/global-options.ts";

/**
 * Returns a warning if the caller's token and certificate will identify different users once `newUser`
 * exists, which nodes reject. Call it before creating the user.
 */
export async function lockoutWarning(
  client: Quorate,
  { tls, token }: GlobalOptions,
  newUser: string,
): Promise<string | undefined> {
  const cert = currentTls({ tls })?.cert;
  if (cert === undefined || token === undefined) return undefined;
  if (new X509Certificate(cert).toLegacyObject().subject?.CN !== newUser) return undefined;
  const { user } = await client.auth.whoAmI();
  if (user === "" || user === newUser) return undefined;
  return `quorate: warning: your certificate now identifies ${newUser}, so nodes reject it together with the token of ${user}. To continue as ${user}, use a certificate from \`quorate cert client ${shellWord(user)}\``;
}
