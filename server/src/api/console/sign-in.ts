import type { JsonObject } from "@bufbuild/protobuf";
import { RequestError } from "../../operations/errors.js";
import { type Ask, textIn } from "./ask.js";

/** Milliseconds for which a password opens the console: a working day. */
const SIGNED_IN_MS = 12 * 3_600_000;

/**
 * The token of whoever signs in, by name and password or with a token that works already. `askWith` asks with
 * that token.
 *
 * @throws RequestError
 */
export async function signIn(
  request: JsonObject,
  ask: Ask,
  askWith: (token: string) => Ask,
): Promise<string | undefined> {
  const given = textIn(request.token, "token").trim();
  if (given !== "") {
    if (!/^[\x21-\x7e]+$/.test(given)) {
      throw new RequestError(
        "INVALID_ARGUMENT",
        "a token has only letters, digits and signs, without spaces",
      );
    }
    await askWith(given)("Auth/whoAmI", {});
    return given;
  }
  const user = textIn(request.user, "user");
  const password = textIn(request.password, "password");
  const token = textIn((await ask("Auth/login", { user, password, ttlMs: SIGNED_IN_MS })).token);
  if (token === "") return undefined;
  // The browser may show the certificate of another user.
  await askWith(token)("Auth/whoAmI", {});
  return token;
}
