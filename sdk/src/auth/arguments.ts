import { BadArgument } from "../arguments/bad-argument.ts";
import { argument, call, options } from "../arguments/call.ts";
import { fieldsOf, optionsOf } from "../arguments/option-reader.ts";
import { callOptions } from "../arguments/parameters.ts";
import {
  absolutePath,
  flag,
  listOf,
  nonEmptyText,
  oneOf,
  optional,
  positiveNumber,
  type Reader,
  textValue,
  wholeNumber,
} from "../arguments/readers.ts";
import { bounds } from "../bounds.ts";
import type {
  CheckOptions,
  EnableOptions,
  LoginOptions,
  RestoreAuthOptions,
  Right,
  RoleOptions,
  RoleRule,
  SaveAuthOptions,
  SetPasswordOptions,
  TokenOptions,
  UserOptions,
} from "./auth.ts";

/**
 * Validates a token, and removes the whitespace that a file has around it. Tokens are sent in a header, so a
 * line break inside one could inject another header.
 */
export const token: Reader<string> = (given) => {
  const content = nonEmptyText(given).trim();
  if (/^[\x21-\x7e]+$/.test(content)) return content;
  throw new BadArgument("expected a token of ASCII characters without spaces or line breaks");
};

/** The minimum length of a caller-generated token. Shorter ones could be guessed. */
const OWN_TOKEN_MIN = 40;

/** Validates a caller-generated token. */
const ownToken: Reader<string> = (given) => {
  const content = token(given);
  if (content.length >= OWN_TOKEN_MIN) return content;
  throw new BadArgument(`expected at least ${OWN_TOKEN_MIN} random characters`);
};

/** Validates a password. Error messages never include the value. */
export const password: Reader<string> = (given) => {
  if (typeof given === "string" && given !== "" && given.length <= bounds.textUnitsMax) return given;
  throw new BadArgument("expected a password as a non-empty string");
};

const right = oneOf("list", "read", "watch", "write", "delete", "quota") satisfies Reader<Right>;
/** The maximum number of names, rights or rules in one call, set well above any practical need. */
const MANY_MAX = 10_000;
/** Accepts a path or a key range. The server validates the range syntax. */
const place: Reader<string> = (given) =>
  typeof given === "string" && /^(?:prefix|range):/.test(given) ? nonEmptyText(given) : absolutePath(given);
const roleRule = fieldsOf<RoleRule>({
  rights: listOf(right, MANY_MAX),
  path: place,
  recursive: optional(flag),
  deny: optional(flag),
});
const roleOptions = optionsOf<RoleOptions>({
  ...callOptions.readers,
  administrator: flag,
  rules: listOf(roleRule, MANY_MAX),
});
const tokenOptions = optionsOf<TokenOptions>({
  ...callOptions.readers,
  note: textValue,
  ttlMs: positiveNumber,
});
const enableOptions = optionsOf<EnableOptions>({ ...callOptions.readers, token: ownToken });
const userOptions = optionsOf<UserOptions>({ ...callOptions.readers, requestsPerSecondMax: positiveNumber });
const loginOptions = optionsOf<LoginOptions>({ ...callOptions.readers, ttlMs: positiveNumber });
const setPasswordOptions = optionsOf<SetPasswordOptions>({
  ...callOptions.readers,
  currentPassword: password,
});
const checkOptions = optionsOf<CheckOptions>({ ...callOptions.readers, recursive: flag });
const saveOptions = optionsOf<SaveAuthOptions>({ ...callOptions.readers, revision: wholeNumber });
const restoreOptions = optionsOf<RestoreAuthOptions>({ ...callOptions.readers, enabled: flag, add: flag });
const name = argument("name", nonEmptyText);
const user = argument("user", nonEmptyText);
const tokenId = argument("id", nonEmptyText);

/** Argument validators for `client.auth`. */
export const authCalls = {
  whoAmI: call("auth.whoAmI", options(callOptions)),
  enable: call("auth.enable", argument("user", optional(nonEmptyText)), options(enableOptions)),
  disable: call("auth.disable", options(callOptions)),
  setUser: call(
    "auth.setUser",
    name,
    argument("roles", listOf(nonEmptyText, MANY_MAX)),
    options(userOptions),
  ),
  deleteUser: call("auth.deleteUser", name, options(callOptions)),
  listUsers: call("auth.listUsers", options(callOptions)),
  setRole: call("auth.setRole", name, options(roleOptions)),
  deleteRole: call("auth.deleteRole", name, options(callOptions)),
  listRoles: call("auth.listRoles", options(callOptions)),
  createToken: call("auth.createToken", user, options(tokenOptions)),
  deleteToken: call("auth.deleteToken", tokenId, options(callOptions)),
  listTokens: call("auth.listTokens", options(callOptions)),
  setPassword: call(
    "auth.setPassword",
    user,
    argument("password", optional(password)),
    options(setPasswordOptions),
  ),
  login: call("auth.login", user, argument("password", password), options(loginOptions)),
  save: call("auth.save", options(saveOptions)),
  restore: call("auth.restore", argument("records", listOf(nonEmptyText, MANY_MAX)), options(restoreOptions)),
  check: call("auth.check", user, argument("right", right), argument("path", place), options(checkOptions)),
};
