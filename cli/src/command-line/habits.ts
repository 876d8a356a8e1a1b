/**
 * Commands of other tools that users may type from habit, with their Quorate equivalents. The documentation
 * lists them in a table.
 */
export const habits: readonly (readonly [service: string, typed: string, here: string])[] = [
  ["etcdctl", "endpoint status", "quorate status"],
  ["etcdctl", "endpoint health", "quorate doctor"],
  ["etcdctl", "endpoint hashkv", "quorate status"],
  ["etcdctl", "check perf", "quorate top, which shows the present load and generates none"],
  ["etcdctl", "check datascale", "quorate stat PATH, which measures existing keys and writes none"],
  ["etcdctl", "move-leader", "quorate member lead NAME"],
  ["etcdctl", "snapshot status", "quorate snapshot verify FILE"],
  ["etcdctl", "compaction", "none: the leader compacts automatically, see --history-revisions-kept"],
  ["etcdctl", "compact", "none: the leader compacts automatically, see --history-revisions-kept"],
  ["etcdctl", "defrag", "none: state.db shrinks automatically once deleted values have left the history"],
  ["etcdctl", "alarm", "quorate doctor; puts are accepted again once there is space"],
  [
    "etcdctl",
    "make-mirror",
    "quorate import etcd --from HOST:PORT, with the source in --from and the destination in --endpoints; `quorate mirror` also writes to the source",
  ],
  ["etcdctl", "user add", "quorate user set NAME, and then `quorate user passwd NAME`"],
  [
    "etcdctl",
    "user grant-role",
    "quorate user set NAME --role ROLE, with all existing roles too, because it replaces them",
  ],
  [
    "etcdctl",
    "user revoke-role",
    "quorate user set NAME --role ROLE, with the remaining roles, or --without-roles",
  ],
  ["etcdctl", "user get", "quorate user ls"],
  ["etcdctl", "role add", "quorate role set NAME, which replaces the rules of an existing role"],
  [
    "etcdctl",
    "role grant-permission",
    "quorate role set NAME --allow RIGHTS:PATH, with all existing rules too, because it replaces them; etcd's read is read,watch, its write is write,delete, and a prefix is prefix:BYTES",
  ],
  [
    "etcdctl",
    "role revoke-permission",
    "quorate role set NAME --allow RIGHTS:PATH, with all remaining rules, including those of --deny",
  ],
  ["etcdctl", "role get", "quorate role ls"],
  ["etcdctl", "auth status", "quorate auth whoami"],
  ["etcdctl", "lease timetolive", "quorate lease get ID"],
  ["consul", "kv get", "quorate get KEY"],
  ["consul", "kv put", "quorate put KEY VALUE"],
  ["consul", "kv delete", "quorate del KEY"],
  ["consul", "kv export", "quorate export PATH"],
  ["consul", "kv import", "quorate import FILE"],
  ["consul", "members", "quorate member list"],
  ["consul", "operator raft list-peers", "quorate member list"],
  ["consul", "operator raft remove-peer", "quorate member remove NAME"],
  ["consul", "operator raft transfer-leader", "quorate member lead NAME"],
  ["consul", "operator autopilot", "quorate member list; see --remove-dead-after-ms"],
  ["consul", "info", "quorate status"],
  ["consul", "monitor", "quorate top"],
  ["consul", "leave", "quorate member remove NAME"],
  ["consul", "catalog services", "quorate service ls SERVICE"],
  ["consul", "services register", "quorate service register SERVICE ADDRESS"],
  ["consul", "session create", "quorate lease grant TIME"],
  ["consul", "event", "quorate put KEY VALUE --sequential"],
  ["consul", "agent", "quorate dev"],
  ["consul", "tls", "quorate cert init"],
  ["consul", "snapshot inspect", "quorate snapshot verify FILE"],
  ["consul", "acl token create", "quorate token create USER"],
  ["consul", "acl token list", "quorate token ls"],
  ["consul", "acl token delete", "quorate token rm ID"],
  [
    "consul",
    "acl policy create",
    "quorate role set NAME --allow RIGHTS:PATH, which replaces the rules of an existing role",
  ],
  ["consul", "acl bootstrap", "quorate auth enable"],
  [
    "zkCli",
    "create",
    "quorate put KEY VALUE --if-mod-revision 0, which makes a permanent key; for -e, add --lease ID and run `quorate lease keep-alive ID`; for -s, use --sequential instead of the condition; for -t, add --ttl TIME",
  ],
  ["zkCli", "deleteall", "quorate del PATH --recursive"],
  ["zkCli", "rmr", "quorate del PATH --recursive"],
  ["zkCli", "getAcl", "quorate role ls"],
  [
    "zkCli",
    "setAcl",
    "quorate role set NAME --allow RIGHTS:PATH, which replaces the rules of an existing role",
  ],
  ["zkCli", "addauth", "quorate login USER"],
  ["zkCli", "setquota", "quorate quota set PATH --keys COUNT"],
  ["zkCli", "listquota", "quorate quota get PATH"],
  ["zkCli", "delquota", "quorate quota rm PATH"],
  ["zkCli", "getAllChildrenNumber", "quorate stat PATH"],
  ["zkCli", "getEphemerals", "quorate lease ls"],
  ["zkCli", "sync", "none: reads are linearizable"],
  ["zkCli", "reconfig", "quorate member add NAME PEER-ADDRESS"],
  ["kubectl", "describe", "quorate get KEY --long"],
  ["kubectl", "apply", "quorate import FILE"],
  ["kubectl", "patch", "quorate edit KEY"],
  ["kubectl", "rollout undo", "quorate rollback KEY"],
  ["kubectl", "rollout history", "quorate history KEY"],
  ["kubectl", "config use-context", "quorate context use NAME"],
  ["kubectl", "config get-contexts", "quorate context list"],
  ["kubectl", "config current-context", "quorate context list"],
  ["kubectl", "cluster-info", "quorate status"],
  ["kubectl", "auth can-i", "quorate auth can USER RIGHT PATH"],
  ["kubectl", "logs", "journalctl, or the log that the node writes to stderr"],
];

/** Describes the Quorate equivalent, with commands marked up. */
export function equivalentOf([, , here]: (typeof habits)[number]): string {
  return here.replace(/^quorate [^;,]+/, "`$&`");
}

/**
 * Looks up the typed words among other tools' commands to find the tool and the Quorate equivalent; undefined
 * if none matches.
 */
export function findForeignCommand(words: readonly string[]): (typeof habits)[number] | undefined {
  const typed = `${words.join(" ")} `;
  return (
    habits.find(([, habit]) => typed.startsWith(`${habit} `)) ??
    habits.find(([, habit]) => habit.startsWith(typed))
  );
}

/** The options with which etcdctl and consul select keys by prefix. */
export const prefixOptions: readonly string[] = ["--prefix", "--recurse", "-recurse"];

/** Maps options of other tools to their Quorate equivalents. */
export const foreignOptions: ReadonlyMap<string, string> = new Map([
  ...prefixOptions.map((option) => [option, "--recursive"] as const),
  ["--write-out", "--output"],
  ["-w", "--output"],
  ["-R", "--recursive"],
  ["--rev", "--revision"],
  ["--prev-kv", "--previous"],
  ["-detailed", "--long"],
  ["--detailed", "--long"],
  ["--no-wait", "--wait=0"],
  ["--cacert", "--tls-ca"],
  ["--cert", "--tls-cert"],
  ["--key", "--tls-key"],
  ["--command-timeout", "--timeout"],
  ["--request-timeout", "--timeout"],
]);

const TXN_ADVICE = "use --if, --then and --else, or run `quorate txn -` and type one clause on each line";

/**
 * Advice for options of other tools that have no Quorate equivalent. An option whose meaning depends on the
 * command is listed after that command's name.
 */
export const optionAdvice: ReadonlyMap<string, string> = new Map([
  ["--json", "use --output json"],
  ["--keys-only", "`quorate ls PATH --prefix` prints only the keys"],
  ["--count-only", "`quorate stat PATH` counts a key and the keys below it"],
  ["--rev", "`quorate watch` takes --from-revision, and `quorate history` takes --from"],
  ["--print-value-only", "`quorate get KEY` prints only the value"],
  ["--from-key", "keys are paths, so use --recursive to select a subtree instead of a range"],
  ["--peer-urls", "a peer address is HOST:PORT, as in `quorate member add n4 10.0.0.4:7401`"],
  ["--user", "run `export QUORATE_TOKEN=$(quorate login USER)` to authenticate as that user"],
  ["txn -i", TXN_ADVICE],
  ["txn --interactive", TXN_ADVICE],
  ["get -s", "--long also shows the revisions, version and lease"],
  ["ls -s", "--long also shows versions and revisions"],
  ["--token-file", "set QUORATE_TOKEN_FILE to read a token from a file"],
]);
