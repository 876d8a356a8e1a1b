import {
  type Auth,
  type CommandBody,
  type Compare,
  type DeleteRange,
  type Key,
  type Right,
  scopeBelow,
  subtreeEnd,
  subtreeStart,
  type TxnOperation,
} from "../../state-machine/index.ts";

// An etcd permission for the prefix `/app/` covers the subtree `/app` except for the key `/app` itself. For a
// user with such a permission, subtree operations always skip that root key, so they do not reveal whether it
// exists.

/** Whether a user has a permission for everything below a key, but not for the key itself. */
export function isRootHidden(auth: Auth, user: string, right: Right, key: Key): boolean {
  const person = auth.isOn ? auth.person(user) : undefined;
  return (
    person !== undefined && !person.may(right, { key, recursive: true }) && person.may(right, scopeBelow(key))
  );
}

/**
 * Rewrites a mutation so that its recursive deletes and compares exclude root keys that the user may not
 * access.
 */
export function withoutHiddenRoots<Body extends CommandBody | TxnOperation>(
  auth: Auth,
  user: string,
  body: Body,
): Body {
  if (!auth.isOn) return body;
  const below = ({ key, subtree }: Compare | DeleteRange, right: Right) =>
    subtree &&
    isRootHidden(auth, user, right, key) && { key: subtreeStart(key), end: subtreeEnd(key), subtree: false };
  if (body.kind === "delete") return { ...body, ...below(body, "delete") };
  if (body.kind !== "txn") return body;
  return {
    ...body,
    compares: body.compares.map((compare) => ({ ...compare, ...below(compare, "list") })),
    then: body.then.map((operation) => withoutHiddenRoots(auth, user, operation)),
    otherwise: body.otherwise.map((operation) => withoutHiddenRoots(auth, user, operation)),
  };
}
