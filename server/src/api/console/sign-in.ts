import type { JsonObject } from "@bufbuild/protobuf";
import { AuthService } from "#proto";
import { RequestError } from "../../operations/errors.ts";
import type { Reader } from "./console-client.ts";
import { textIn } from "./json-request.ts";

/** Lifetime of a password sign-in, in milliseconds: a working day. */
const SIGNED_IN_MS = 12 * 3_600_000;

/**
 * Returns the token of a user who signs in with a name and password, or with an existing token. `verify`
 * rejects if a token is not valid.
 *
 * @throws RequestError
 */
export async function signIn(
  request: JsonObject,
  reader: Reader,
  verify: (token: string) => Promise<unknown>,
): Promise<string | undefined> {
  const given = textIn(request.token, "token").trim();
  if (request.user === undefined) {
    if (!/^[\x21-\x7e]+$/.test(given)) {
      throw new RequestError(
        "INVALID_ARGUMENT",
        "a token contains only printable ASCII characters, without spaces",
      );
    }
    await verify(given);
    return given;
  }
  const user = textIn(request.user, "user");
  const password = textIn(request.password, "password");
  const { token } = await reader.call(AuthService.method.login, {
    user,
    password,
    ttlMs: BigInt(SIGNED_IN_MS),
  });
  if (token === "") return undefined;
  // Verify the token itself, since the browser may also present another user's client certificate.
  await verify(token);
  return token;
}
