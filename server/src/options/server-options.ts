import { join } from "node:path";
import { isMemberName, MEMBER_NAME_FORM } from "#common/member-name";
import {
  dialledAddress,
  parseHost,
  parseInitialCluster,
  parseJoin,
  parseListenAddress,
} from "./addresses.ts";
import { ConfigurationError } from "./configuration-error.ts";
import { checkPeerPort } from "./open-ports.ts";
import {
  choice,
  type DerivedDefault,
  integer,
  type Option,
  optionalOutput,
  path,
  structured,
  text,
  toggle,
} from "./option.ts";

export const logLevels = ["trace", "debug", "info", "warn", "error", "fatal", "silent"] as const;
export type LogLevel = (typeof logLevels)[number];

export const logFormats = ["text", "json"] as const;
export type LogFormat = (typeof logFormats)[number];

export const metricNames = ["quorate", "etcd"] as const;

export const tlsVersions = ["1.2", "1.3"] as const;

export const promotions = ["manual", "automatic"] as const;

/** The default of `clusterToken`. */
export const CLUSTER_TOKEN_DEFAULT = "quorate";

/** The default of `leaderPriority`. */
export const LEADER_PRIORITY_USUAL = 50;
/** The highest `leaderPriority`, and its default in `leaderZone`. */
const LEADER_PRIORITY_MAX = 100;

/** The highest `--txn-operations-max`. */
export const TXN_OPERATIONS_HIGHEST = 16_384;

function readZone(given: string, flag: string): string {
  if (given === "" || isMemberName(given)) return given;
  throw new ConfigurationError(`${flag} must be ${MEMBER_NAME_FORM}; got "${given}"`);
}

function inDataDirectory(name: string): DerivedDefault {
  return { description: `<data-dir>/${name}`, derive: (textOf) => join(textOf("data-dir"), name) };
}

/**
 * The definitions of all server options, keyed by their names in {@link ServerOptions}. For example,
 * `spaceBytesMax` is `--space-bytes-max` on the command line, `QUORATE_SPACE_BYTES_MAX` in the environment
 * and `space-bytes-max` in a configuration file.
 */
export const optionDefinitions = {
  name: structured({
    help: "This node's name, as in --initial-cluster or `quorate member add`",
    default: undefined,
    allowed: MEMBER_NAME_FORM,
    read: (given, flag) => {
      if (isMemberName(given)) return given;
      throw new ConfigurationError(`${flag} must be ${MEMBER_NAME_FORM}; got "${given}"`);
    },
  }),
  initialCluster: structured({
    help: "Names and peer addresses of the initial members",
    advice:
      "The names and the cluster token determine the cluster's identity. Addresses may change, and may differ from node to node",
    default: "",
    allowed: "name=host:port,…",
    read: (given) => (given === "" ? [] : parseInitialCluster(given)),
  }),
  join: structured({
    help: "Client endpoints of existing members, for the first start of an added node",
    advice:
      "The node gets its member ID from those members. Together with `--initial-cluster`, it is ignored if `--auto-replace` is on, and an error otherwise",
    default: "",
    allowed: "host:port,…",
    read: (given) => (given === "" ? [] : parseJoin(given)),
  }),
  joinTlsCa: path({
    help: "CA certificates (PEM) that the members in --join are verified against",
    advice:
      "By default those of `--client-tls-ca`. Unlike that option, it does not make clients present a certificate",
    default: "",
  }),
  autoReplace: choice(["on", "off"], {
    help: "Whether a node that has lost its data rejoins by itself, as a new member",
    advice:
      "Set it on every node. An added node then uses the founders' `--initial-cluster` instead of `--join`. Implies `--promotion automatic`. See [Replacing a member](operations.md#replacing-a-member)",
    default: "off",
  }),
  initialClusterState: choice(["new", "existing"], {
    help: "Whether nodes without data may form a new cluster",
    advice:
      "Set `existing` once the cluster has formed. If all nodes then lose their data, they wait (with `--auto-replace`) or exit, instead of serving an empty store with fencing tokens that start again",
    default: "new",
  }),
  addedMembers: structured({
    help: "Names and peer addresses of the members that are not in --initial-cluster",
    advice: "With `--auto-replace`, a new cluster forms only if these nodes have no data either",
    default: "",
    allowed: "name=host:port,…",
    read: (given, flag) => (given === "" ? [] : parseInitialCluster(given, flag)),
  }),
  dataDir: path({
    help: "Directory for the log and the state",
    advice: "See [Data directory](../server/src/storage/README.md#data-directory)",
    default: { description: "./<name>.quorate", derive: (textOf) => `./${textOf("name")}.quorate` },
  }),
  zone: structured({
    help: "The node's failure domain, such as a rack, a building or a region",
    advice:
      "`member list` shows it, and warns if the loss of one zone would stop the cluster. See [Zones](zones.md#layouts)",
    default: "",
    allowed: MEMBER_NAME_FORM,
    read: readZone,
  }),
  leaderZone: structured({
    help: "The zone in which the leader should be",
    advice:
      "It raises the default of `--leader-priority` on the nodes of that `--zone`, so that all nodes can share one configuration. See [Zones](zones.md#the-leaders-zone)",
    default: "",
    allowed: MEMBER_NAME_FORM,
    read: readZone,
  }),
  leaderPriority: integer({
    help: "Preference for this node as leader: a leader hands over to a node of higher priority",
    advice:
      "A node with priority 0 is the leader only while no other node can be. See [Zones](zones.md#the-leaders-zone)",
    unit: "",
    default: {
      description: `${LEADER_PRIORITY_USUAL}, or ${LEADER_PRIORITY_MAX} in the leader zone`,
      derive: (textOf) => {
        const isPreferred = textOf("zone") !== "" && textOf("zone") === textOf("leader-zone");
        return String(isPreferred ? LEADER_PRIORITY_MAX : LEADER_PRIORITY_USUAL);
      },
    },
    min: 0,
    max: LEADER_PRIORITY_MAX,
  }),
  promotion: choice(promotions, {
    help: "How a learner becomes a voter: manually by `quorate member promote`, or automatically once it has caught up",
    advice: "See [Members](operations.md#members)",
    default: "manual",
  }),
  removeDeadAfterMs: integer({
    help: "Milliseconds after which the leader removes an unreachable voter that has been replaced",
    advice:
      "Disabled by default, because removal is permanent. Use the same value on every node, and make it much longer than a machine takes to restart. See [Members](operations.md#members)",
    unit: "ms",
    default: 0,
    min: 10_000,
    zeroIsUnbounded: true,
  }),
  clientListen: structured({
    help: "Address on which to listen for gRPC clients",
    default: "127.0.0.1:7400",
    allowed: "host:port",
    read: parseListenAddress,
  }),
  clientAdvertise: structured({
    help: "Endpoint advertised to clients",
    advice: "Set it if clients cannot connect to the listen address, such as `0.0.0.0`",
    default: { description: "--client-listen", derive: (textOf) => textOf("client-listen") },
    allowed: "host:port",
    read: dialledAddress,
  }),
  etcdListen: structured({
    help: "Address on which to listen for etcd v3 clients (gRPC and the JSON gateway)",
    advice:
      "Off by default. It shares keys, leases, users and certificates with `--client-listen`. See [etcd's API](etcd.md)",
    default: "",
    allowed: "host:port",
    read: (given, flag) => (given === "" ? undefined : parseListenAddress(given, flag)),
  }),
  etcdAdvertise: structured({
    help: "Endpoint advertised to etcd v3 clients in the member list",
    advice:
      "A wildcard host is replaced by the host of `--client-advertise`, or else by the host of the node's peer address",
    default: { description: "--etcd-listen", derive: (textOf) => textOf("etcd-listen") },
    allowed: "host:port",
    read: (given, flag) => (given === "" ? "" : dialledAddress(given, flag)),
  }),
  peerListen: structured({
    help: "Address on which to listen for the other nodes",
    advice: "Only the other nodes need to reach it",
    default: "127.0.0.1:7401",
    allowed: "host:port",
    read: parseListenAddress,
  }),
  peerFrames: choice(["on", "off"], {
    help: "Whether this node exchanges messages with other nodes in plain frames, which cost less than gRPC",
    advice:
      "With `off`, all links to and from this node use gRPC, as required behind a proxy that passes only HTTP/2. Nodes may have different settings",
    default: "on",
  }),
  insecure: toggle({
    help: "Serve other machines without TLS between the nodes, or without authentication",
    advice:
      "Whoever reaches such a port can read and change all data. See [Running without security](security.md#running-without-security)",
  }),
  clientTlsCert: path({
    help: "Certificate (PEM) of the client port",
    advice:
      "Include intermediate certificates. Its SANs must include the hosts by which clients reach the node. Like all certificate files, it is read again when it changes",
    default: "",
  }),
  clientTlsKey: path({ help: "Private key (PEM) of the client port", default: "" }),
  clientTlsCa: path({
    help: "CA certificates (PEM) that client certificates are verified against",
    advice: "If set, clients must present a certificate (mTLS). A joining node presents its own certificate",
    default: "",
  }),
  clientTlsCrl: path({
    help: "Concatenated revocation lists (CRL, PEM) for client certificates",
    advice:
      "They must be signed by the same CAs. Connections with a revoked certificate are closed within a second",
    default: "",
  }),
  peerTlsCert: path({
    help: "Certificate (PEM) of the peer port",
    advice: "Its SANs must include the host of the peer address or the node's name, preferably both",
    default: "",
  }),
  peerTlsKey: path({ help: "Private key (PEM) of the peer port", default: "" }),
  peerTlsCa: path({
    help: "CA certificates (PEM) that peer certificates are verified against",
    advice: "Use a dedicated CA that does not sign client certificates",
    default: "",
  }),
  peerTlsCrl: path({
    help: "Concatenated revocation lists (CRL, PEM) for peer certificates",
    default: "",
  }),
  auditLog: optionalOutput({
    help: "File in which to record every change and every denied request; - for stdout",
    advice:
      "The default file is written only once the cluster has users. `null` turns it off. See [Security](security.md#audit-log)",
    default: inDataDirectory("audit.log"),
  }),
  rootTokenFile: path({
    help: "File with a token for the first administrator, root; turns authentication on, and is needed only until then",
    advice: "See [The first administrator](../deploy/README.md#the-first-administrator-from-a-file)",
    default: "",
  }),
  jwtIssuer: text({
    help: "Issuer (`iss`) of the users' JWTs, such as an OpenID Connect provider",
    advice: "See [Security](security.md#jwt-authentication). Needs `--jwt-keys` and `--jwt-audience`",
    default: "",
  }),
  jwtKeys: path({
    help: "The issuer's public keys (JWKS): a file, or an https URL",
    advice:
      "A file is reloaded when it changes. A URL is fetched every five minutes, and when a token uses an unknown key",
    default: "",
  }),
  jwtAudience: text({
    help: "Audience that tokens must have in `aud`",
    advice: "Tokens that the same issuer signs for other services are rejected",
    default: "",
  }),
  jwtUserClaim: text({
    help: "The JWT claim that contains the user's name",
    advice: "A user of that name must exist in Quorate; that user's roles determine the permissions",
    default: "sub",
  }),
  jwtClockSkewMs: integer({
    help: "Allowed clock skew of the issuer, in milliseconds",
    advice: "A token stays valid for this much longer",
    unit: "ms",
    default: 30_000,
    min: 0,
    max: 600_000,
  }),
  userRequestsPerSecondMax: integer({
    help: "Requests per second that the node accepts from one user, or from one address if authentication is off",
    advice: "See [Rate limits](security.md#rate-limits)",
    unit: "requests",
    default: 0,
    min: 1,
    zeroIsUnbounded: true,
  }),
  passwordBytesMin: integer({
    help: "Minimum length of new passwords",
    advice:
      "Like etcd, the etcd API has no minimum by default. The native API always requires at least 8 bytes. Set the same value on all nodes",
    unit: "bytes",
    default: 0,
    min: 0,
    max: 1_024,
  }),
  userRequestsInFlightMax: integer({
    help: "Maximum concurrent requests per user, or per address if authentication is off",
    advice: "The default is half of the node's total limit",
    unit: "requests",
    default: 100_000,
    min: 1,
    zeroIsUnbounded: true,
  }),
  httpListen: structured({
    help: "Address on which to serve the console, /livez, /readyz and /metrics",
    default: "127.0.0.1:7402",
    allowed: "host:port",
    read: parseListenAddress,
  }),
  console: choice(["on", "read-only", "off"] as const, {
    help: "Whether the HTTP port serves the console, and whether the console may change anything",
    advice: "It admits the same callers as the client port. See [Console](console.md#who-may-use-it)",
    default: "on",
  }),
  consoleHosts: structured({
    help: "Host names by which browsers may reach the console while authentication is off",
    advice:
      "IP addresses, `localhost`, names without a domain and the host of `--client-advertise` are always allowed, as is any name with TLS. See [Console](console.md)",
    default: "",
    allowed: "host,…",
    read: (given, flag) => (given === "" ? [] : given.split(",").map((host) => parseHost(host, flag))),
  }),
  httpTlsCert: path({
    help: "Certificate (PEM) of the HTTP port",
    advice: "If set, the port serves only HTTPS",
    default: "",
  }),
  httpTlsKey: path({ help: "Private key (PEM) of the HTTP port", default: "" }),
  httpTlsCa: path({
    help: "CA certificates (PEM): only clients with a certificate from these CAs may read metrics",
    advice: "/livez and /readyz need no client certificate, because probes have none",
    default: "",
  }),
  httpTlsCrl: path({
    help: "Concatenated revocation lists (CRL, PEM) for the HTTP port's client certificates",
    default: "",
  }),
  tlsMinVersion: choice(tlsVersions, {
    help: "Oldest accepted version of TLS, on every port",
    advice: "The newest version that both sides support is used",
    default: "1.2",
  }),
  clusterToken: text({
    help: "Token that identifies the cluster; nodes with different tokens reject each other",
    advice: "Use a different token for each cluster",
    default: CLUSTER_TOKEN_DEFAULT,
  }),
  clusterScope: text({
    help: "Distinguishes installations that have the same token and names, such as by their Kubernetes namespace",
    advice:
      "Nodes with different scopes reject each other, which keeps a copy of a cluster away from its original. Unlike the token, it can be set on a running cluster; to change it, first clear it on every node",
    default: "",
  }),
  heartbeatMs: integer({
    help: "Milliseconds between heartbeats",
    advice: "Use the same value on every node",
    unit: "ms",
    default: 100,
    min: 10,
    max: 10_000,
  }),
  electionTimeoutMs: integer({
    help: "Milliseconds without contact with the leader after which a node starts an election",
    advice:
      "Must be at least five heartbeats, and should be well above the slowest round trip and the slowest fsync",
    unit: "ms",
    default: 1_000,
    min: 50,
    max: 60_000,
  }),
  historyRevisionsKept: integer({
    help: "Number of revisions kept for past reads and watches (MVCC history); older ones are compacted",
    advice: "The leader compacts when the history exceeds this by 10%",
    unit: "revisions",
    default: 100_000,
    min: 100,
  }),
  historyKeptMs: integer({
    help: "Milliseconds after which revisions are compacted, regardless of their number",
    advice:
      "One day by default, so that yesterday's mistake can be undone. A new leader restarts the timer, so revisions may be kept longer",
    unit: "ms",
    default: 86_400_000,
    min: 1_000,
    zeroIsUnbounded: true,
  }),
  spaceBytesMax: integer({
    help: "Storage limit in bytes of keys, values and history; puts are rejected above it",
    advice:
      "Delete keys to free space. The leader's value applies, so use the same one on every node. The [memory](production.md#memory) that a store needs depends on the size of its values. See [Quotas and space](operations.md#quotas-and-space)",
    unit: "bytes",
    default: 2_147_483_648,
    min: 1_048_576,
    zeroIsUnbounded: true,
  }),
  valueBytesMax: integer({
    help: "Maximum size of a value in bytes; a request's keys and values may total 512 KiB more",
    advice:
      "Replaces etcd's `--max-request-bytes`. Large values delay all other requests. The leader's value applies, so use the same one on every node. Also raise it before restoring a backup with larger values",
    unit: "bytes",
    default: 1_572_864,
    min: 1_572_864,
    max: 10_485_760,
  }),
  txnOperationsMax: integer({
    help: "Maximum number of operations, and of comparisons, in a transaction",
    advice: "Replaces etcd's `--max-txn-ops`. The leader's value applies, so use the same one on every node",
    unit: "",
    default: 128,
    min: 128,
    max: TXN_OPERATIONS_HIGHEST,
  }),
  diskSpaceMinBytes: integer({
    help: "Bytes that must stay free on the disk of the data directory",
    advice:
      "A node with less gives up leadership, and puts are rejected while too few nodes have this much. The default equals that of `--log-bytes-kept`. See [A full disk](runbooks/full-disk.md)",
    unit: "bytes",
    default: 268_435_456,
    min: 1,
    zeroIsUnbounded: true,
  }),
  logEntriesKept: integer({
    help: "Number of log entries kept for lagging followers; a follower that is further behind gets a snapshot",
    advice: "With fewer entries, even a short outage would require a snapshot",
    unit: "entries",
    default: 20_000,
    min: 100,
  }),
  logBytesKept: integer({
    help: "Maximum bytes of log entries kept",
    advice:
      "The log is trimmed when it reaches either this limit or `--log-entries-kept`. This option also limits the size of `log/`, not counting three partly used or spare segments of 16 MiB, and entries that are not yet in `state.db`. It must be at least the size of the largest batch",
    unit: "bytes",
    default: 268_435_456,
    min: 1_048_576,
  }),
  backupDir: optionalOutput({
    help: "Directory for the scheduled backups that this node takes while it is the leader",
    advice:
      "Preferably on another machine's disk and shared by all nodes: see [Backup](backup.md#scheduled-backups). Several clusters can share one directory. `null` turns them off",
    default: inDataDirectory("backups"),
  }),
  backupEveryMs: integer({
    help: "Milliseconds between backups",
    advice: "A restore loses the writes since the last backup",
    unit: "ms",
    default: 21_600_000,
    min: 1_000,
  }),
  backupsKept: integer({
    help: "Maximum number of backups; the oldest is removed when there is a new one",
    advice: "The default keeps one week of backups. A node keeps fewer if it needs the disk space",
    unit: "backups",
    default: 28,
    min: 1,
  }),
  metricNames: choice(metricNames, {
    help: "Metric names at /metrics; `etcd` also exports them under the names that etcd's dashboards and alerts expect",
    advice: "See [Monitoring](monitoring.md#scraping)",
    default: "quorate",
  }),
  logLevel: choice(logLevels, {
    help: "Minimum level of the messages logged to stderr",
    advice: "`quorate log level` changes it while the node runs",
    default: "info",
  }),
  slowRequestMs: integer({
    help: "Log requests that take at least this many milliseconds, with the time spent in each stage",
    advice: "At most ten requests are logged per second. See [Log](monitoring.md#log)",
    unit: "ms",
    default: 1_000,
    min: 1,
    zeroIsUnbounded: true,
  }),
  logFormat: choice(logFormats, {
    help: "Log format: text for people, or json for a log collector",
    advice: "Times are in ISO 8601, and members appear as `name (id)`, with the ID from `member list`",
    default: {
      description: "text on a terminal, json elsewhere",
      derive: () => (process.stderr.isTTY === true ? "text" : "json"),
    },
  }),
} as const satisfies Readonly<Record<string, Option<unknown>>>;

type Definitions = typeof optionDefinitions;

/** What an operator sets: the value of each of {@link optionDefinitions}. */
export type OperatorOptions = { readonly [Name in keyof Definitions]: ReturnType<Definitions[Name]["read"]> };

/** The complete startup options of a server. */
export interface ServerOptions extends OperatorOptions {
  /** Whether the audit log is written even while the cluster has no users. */
  readonly auditsWithoutUsers: boolean;
  /** Test-only, from QUORATE_UNSAFE_TEST: reads skip ReadIndex and may be stale. */
  readonly unsafeSkipReadIndex: boolean;
  /** Test-only, without a flag: the command format of the older version that this node pretends to be. */
  readonly commandFormat?: number;
}

/**
 * Checks the options against each other.
 * @throws ConfigurationError
 */
export function checkTogether(options: OperatorOptions): void {
  if (options.dataDir === "") {
    throw new ConfigurationError("--data-dir is empty: specify a directory, or omit the option");
  }
  if (options.initialCluster.length > 0 && options.join.length > 0) {
    throw new ConfigurationError(
      "--initial-cluster is for the first nodes of a new cluster, --join for a node added later: use only one of them",
    );
  }
  const ports = [
    ["--client-listen", options.clientListen],
    ["--peer-listen", options.peerListen],
    ["--http-listen", options.httpListen],
  ] as const;
  const { etcdListen } = options;
  const all = etcdListen === undefined ? ports : [...ports, ["--etcd-listen", etcdListen] as const];
  for (const [at, [flag, { host, port }]] of all.entries()) {
    const other = all.slice(0, at).find(([, before]) => before.host === host && before.port === port);
    if (other !== undefined && port !== 0) {
      throw new ConfigurationError(
        `${other[0]} and ${flag} are both ${host}:${port}: use a different port for each`,
      );
    }
  }
  if (options.peerTlsCert !== "" && options.peerTlsCa === "") {
    throw new ConfigurationError(
      "--peer-tls-cert needs --peer-tls-ca: nodes authenticate each other by the CA that signed their certificates",
    );
  }
  if (options.joinTlsCa !== "" && options.clientTlsCert === "") {
    throw new ConfigurationError(
      "--join-tls-ca needs --client-tls-cert: a node that joins over TLS must serve TLS too",
    );
  }
  const { jwtIssuer, jwtKeys, jwtAudience } = options;
  const given = [jwtIssuer, jwtKeys, jwtAudience].filter((each) => each !== "").length;
  if (given !== 0 && given !== 3) {
    throw new ConfigurationError("--jwt-issuer, --jwt-keys and --jwt-audience must be given together");
  }
  if (options.electionTimeoutMs < 5 * options.heartbeatMs) {
    throw new ConfigurationError(
      `--election-timeout-ms must be at least five heartbeats (${5 * options.heartbeatMs}) and at most 60000; got ${options.electionTimeoutMs}`,
    );
  }
  checkPeerPort(options);
}
