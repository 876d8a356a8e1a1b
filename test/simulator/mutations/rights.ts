import type { Edit, Mutation } from "./mutation.js";

const auth = "server/src/state-machine/auth/auth.ts";
const needs = "server/src/state-machine/auth/needs.ts";
const ruleIndex = "server/src/state-machine/auth/rule-index.ts";
const callers = "server/src/operations/auth/callers.ts";
const secrets = "server/src/operations/session-secret.ts";
const ofSecrets = ["server/src/operations/session-secret.test.ts"];
const ofState = ["server/src/state-machine/auth/auth.test.ts"];

/** A bug that simulated users rarely or never hit, so unit tests must catch it. */
function permissionBug(name: string, wrong: string, edit: Edit, tests = ofState): Mutation {
  return { name, wrong, violates: ["ASSERT"], caughtBy: "unit tests", tests, edits: [edit] };
}

/** Bugs that let users act without permission. */
export const rightMutations: readonly Mutation[] = [
  permissionBug(
    "late-learner-takes-users-away",
    "a learner that knows no users joins, and commands no longer say whose they are",
    {
      file: "server/src/node/members/member-list.ts",
      find: 'role === "voter" || this.formatOf(id) >= inUse;',
      replace: 'role === "voter" || this.formatOf(id) > 0;',
    },
    ["server/src/node/members/member-list.test.ts"],
  ),
  permissionBug("nested-writes-unchecked", "what a nested transaction does needs no right", {
    file: needs,
    find: "      for (const inner of operation.then) yield* needsOf(inner);\n",
    replace: '      for (const inner of operation.then) if (inner.kind !== "txn") yield* needsOf(inner);\n',
  }),
  permissionBug("fence-needs-no-right", "who holds a lock is told to who may not see it", {
    file: auth,
    find: "    if (fence !== undefined && !person.may(",
    replace: "    if (fence !== undefined && false && !person.may(",
  }),
  permissionBug(
    "nobody-passes-for-the-cluster",
    "a call without credentials is taken for one of the cluster's own",
    {
      file: auth,
      find: 'user === "" && isOfCluster(body)',
      replace: 'user === ""',
    },
  ),
  permissionBug("token-outlives-its-user", "a token is good for a later user of the same name", {
    file: auth,
    find: ' || this.#record("user", token.user)?.id !== token.userId',
    replace: "",
  }),
  permissionBug("lease-is-everybodys", "keys are put on a lease of somebody else", {
    file: auth,
    find: '    if (operation.kind === "put") return this.checkLease(user, operation.lease);\n',
    replace: '    if (operation.kind === "put") return undefined;\n',
  }),
  permissionBug("shared-lease-checks-one-range", "only the first keys of a shared lease need permission", {
    file: "server/src/state-machine/auth/user-permissions.ts",
    find: "      key = keys.ceiling(end);\n",
    replace: "      key = undefined;\n",
  }),
  permissionBug(
    "range-ignores-denial",
    "a range is allowed although a rule denies keys inside it",
    {
      file: "server/src/state-machine/auth/range-index.ts",
      find: "return denied.from > key ? denied.from : key;",
      replace: "return denied.from > key ? allowed.to : key;",
    },
    ["server/src/state-machine/auth/range-index.test.ts"],
  ),
  permissionBug("session-tells-strangers", "the results that a session keeps are told to others", {
    file: "server/src/state-machine/applier.ts",
    find: 'this.#auth.checkLease(command.user ?? "", sessionId) !== undefined',
    replace: "sessionId === 0",
  }),
  permissionBug(
    "session-needs-no-secret",
    "who knows the id of a session goes on with it",
    {
      file: secrets,
      find: "lease.secretHash === hash ? undefined",
      replace: 'lease.secretHash !== "" ? undefined',
    },
    ofSecrets,
  ),
  permissionBug(
    "secret-of-the-unknown",
    "a node that has not heard of a session yet takes anybody for its client",
    { file: secrets, find: "  else node.read(done, ofLeases);\n", replace: "  else done();\n" },
    ofSecrets,
  ),
  permissionBug("session-ended-by-its-id", "who knows the id of a session ends it", {
    file: "server/src/state-machine/applier.ts",
    find: " ?? this.#auth.checkRevoke(command)",
    replace: "",
  }),
  permissionBug(
    "path-is-a-prefix",
    'a rule about "/a" is one about "/ab", too',
    {
      file: ruleIndex,
      find: 'key.lastIndexOf("/", end - 1)',
      replace: "end - 1",
    },
    ["server/src/state-machine/auth/user-permissions.test.ts"],
  ),
  permissionBug(
    "expired-token-is-good",
    "a token lets its owner in after its time",
    { file: callers, find: "(token.expiresMs !== 0 && token.expiresMs <= Date.now())", replace: "false" },
    ["server/src/operations/auth/callers.test.ts"],
  ),
  permissionBug(
    "credentials-change-late",
    "a session keeps its identity for a while after a change of credentials was applied",
    {
      file: "server/src/node/node.ts",
      find: "    this.onStateChange();\n    this.#raft.applied(index);",
      replace: "    this.#raft.applied(index);",
    },
    ["test/cluster/credential-changes.ci.test.ts"],
  ),
  permissionBug(
    "certificate-contradicted",
    "a token is taken from who has the certificate of another user",
    { file: callers, find: "certified !== undefined && certified !== caller.user", replace: "false" },
    ["server/src/operations/auth/callers.test.ts"],
  ),
  permissionBug(
    "regained-token-comes-back",
    "a token that was made on a machine is made good again by a later start",
    {
      file: "server/src/operations/auth/administrator-claim.ts",
      find: "      forget();\n      if (await makeAdministrator(store, claim)) {\n",
      replace: "      if (await makeAdministrator(store, claim)) {\n",
    },
    ["server/src/operations/auth/administrator-claim.test.ts"],
  ),
  permissionBug(
    "watch-tells-who-lost-the-right",
    "a watch goes on for a moment after the right to it was taken away",
    {
      file: "server/src/operations/watches/client-watches.ts",
      find: "    if (!this.#watches.isAllowed(this)) return;\n",
      replace: "",
    },
    ["server/src/api/native/streams.slow.test.ts"],
  ),
  permissionBug(
    "restored-users-join-others",
    "who made himself a user of an open cluster is one still when a backup was restored there",
    {
      file: "server/src/operations/auth/auth-transfer.ts",
      find: "  return [...gaps, ...puts];",
      replace: "  return gaps.length > 0 ? [...puts] : [];",
    },
    ["server/src/operations/auth/auth-transfer.test.ts"],
  ),
];
