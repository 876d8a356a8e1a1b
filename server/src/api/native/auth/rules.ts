import type { MessageInitShape } from "@bufbuild/protobuf";
import {
  type AuthRole,
  type AuthRoleSchema,
  type Rule as RuleMessage,
  type RuleSchema,
  type TokenSchema,
  type UserSchema,
  Right as WireRight,
} from "#proto";
import type { Named } from "../../../operations/auth/auth-store.ts";
import { deniedPlaceOfPath, pathOfPlace, placeOfPath } from "../../../operations/auth/rule-paths.ts";
import { RequestError } from "../../../operations/errors.ts";
import type { Right, RoleRecord, Rule, TokenRecord } from "../../../state-machine/index.ts";

const toWire: Readonly<Record<Right, WireRight>> = {
  list: WireRight.LIST,
  read: WireRight.READ,
  watch: WireRight.WATCH,
  write: WireRight.WRITE,
  delete: WireRight.DELETE,
  quota: WireRight.QUOTA,
};

export function rightOf(wire: WireRight): Right {
  const right = (Object.keys(toWire) as Right[]).find((each) => toWire[each] === wire);
  if (right === undefined) throw new RequestError("INVALID_ARGUMENT", `unknown permission ${wire}`);
  return right;
}

export function fromRole(role: AuthRole | undefined): RoleRecord {
  return { administrator: role?.administrator ?? false, rules: role?.rules.map(fromRule) ?? [] };
}

function fromRule({ deny, rights, path, recursive }: RuleMessage): Rule {
  if (rights.length === 0)
    throw new RequestError("INVALID_ARGUMENT", "a rule must name at least one permission");
  const place = deny ? deniedPlaceOfPath(path) : placeOfPath(path, recursive);
  return { deny, rights: rights.map(rightOf), ...place };
}

export function toRole({
  name,
  record,
  modRevision,
}: Named<"role">): MessageInitShape<typeof AuthRoleSchema> {
  const { administrator, rules } = record;
  return { name, administrator, rules: rules.map(toRule), modRevision: BigInt(modRevision) };
}

export function toRule({ deny, rights, ...place }: Rule): MessageInitShape<typeof RuleSchema> {
  return {
    deny,
    rights: rights.map((right) => toWire[right]),
    path: pathOfPlace(place),
    recursive: place.recursive,
  };
}

/** Converts a user record to its API message. */
export function toUser({ name, record, modRevision }: Named<"user">): MessageInitShape<typeof UserSchema> {
  const { roles, requestsPerSecondMax = 0 } = record;
  return {
    name,
    roles: [...roles],
    requestsPerSecondMax: BigInt(requestsPerSecondMax),
    modRevision: BigInt(modRevision),
  };
}

/** Converts a token record to its API message. */
export function toToken({
  id,
  user,
  note,
  createdMs,
  expiresMs,
}: TokenRecord): MessageInitShape<typeof TokenSchema> {
  const text = Buffer.from(note, "latin1").toString("utf8");
  return { id, user, note: text, createdMs: BigInt(createdMs), expiresMs: BigInt(expiresMs) };
}
