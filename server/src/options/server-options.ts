import {
  dialledAddress,
  isMemberName,
  parseHost,
  parseInitialCluster,
  parseJoin,
  parseListenAddress,
} from "./addresses.js";
import { ConfigurationError } from "./configuration-error.js";
import { choice, type Option, optionalOutput, path, structured, text, wholeNumber } from "./option.js";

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

const memberName = '1 to 64 letters, digits, "_", "." or "-"';

/**
 * Every option of the server, once, by its name in {@link ServerOptions}. `spaceBytesMax` is
 * `--space-bytes-max` on the command line, `QUORATE_SPACE_BYTES_MAX` in the environment and `space-bytes-max`
 * in a configuration file.
 */
export const optionDefinitions = {
  name: structured({
    help: "This node's name: one of --initial-cluster, or as it was added",
    default: undefined,
    allowed: memberName,
    read: (given, flag) => {
      if (isMemberName(given)) return given;
      throw new ConfigurationError(`${flag} must be ${memberName}; got "${given}"`);
    },
  }),
  initialCluster: structured({
    help: "The first members' names and the peer addresses at which this node dials them",
    advice:
      "Names and token make the cluster's identity; addresses may change, and may differ from node to node",
    default: "",
    allowed: "name=host:port,…",
    read: (given) => (given === "" ? [] : parseInitialCluster(given)),
  }),
  join: structured({
    help: "Client endpoints of members, for the first start of a node that was added",
    advice: "The node asks them which member it is. Excludes `--initial-cluster`",
    default: "",
    allowed: "host:port,…",
    read: (given) => (given === "" ? [] : parseJoin(given)),
  }),
  dataDir: path({
    help: "Where log and state are kept",
    advice: "See [Data directory](backup.md#data-directory)",
    default: { description: "./<name>.quorate", derive: (textOf) => `./${textOf("name")}.quorate` },
  }),
  zone: structured({
    help: "What the node fails together with: a rack, a building, a region",
    advice:
      "`member list` shows it, and says when the loss of one zone would stop the cluster. See [Zones](operations.md#zones-and-leader-preference)",
    default: "",
    allowed: memberName,
    read: (given, flag) => {
      if (given === "" || isMemberName(given)) return given;
      throw new ConfigurationError(`${flag} must be ${memberName}; got "${given}"`);
    },
  }),
  leaderPriority: wholeNumber({
    help: "Preference for this node as leader: a leader hands over to a node of higher priority",
    advice:
      "With 0 a node leads only while no other can. See [Zones](operations.md#zones-and-leader-preference)",
    unit: "",
    default: LEADER_PRIORITY_USUAL,
    min: 0,
    max: 100,
  }),
  promotion: choice(promotions, {
    help: "How an added node gets its vote: manually by `quorate member promote`, or automatically from the leader",
    advice: "See [Members](operations.md#members)",
    default: "manual",
  }),
  removeDeadAfterMs: wholeNumber({
    help: "Milliseconds of silence after which the leader removes a voter that has been replaced by another",
    advice:
      "Never by default, as removal is permanent. Give every node the same, much longer than a machine takes to come back. See [Members](operations.md#members)",
    unit: "ms",
    default: 0,
    min: 10_000,
    zeroIsUnbounded: true,
  }),
  clientListen: structured({
    help: "Where clients connect, by gRPC",
    default: "127.0.0.1:7400",
    allowed: "host:port",
    read: parseListenAddress,
  }),
  clientAdvertise: structured({
    help: "Endpoint told to clients",
    advice: "Set it if clients cannot dial the address that the node listens on, such as `0.0.0.0`",
    default: { description: "--client-listen", derive: (textOf) => textOf("client-listen") },
    allowed: "host:port",
    read: dialledAddress,
  }),
  etcdListen: structured({
    help: "Where clients of etcd v3 connect, by gRPC and by the JSON gateway",
    advice:
      "Off unless given. The same keys, leases, users and certificates as at `--client-listen`. See [etcd's API](etcd.md)",
    default: "",
    allowed: "host:port",
    read: (given, flag) => (given === "" ? undefined : parseListenAddress(given, flag)),
  }),
  etcdAdvertise: structured({
    help: "Endpoint told to clients of etcd v3, which ask for those of all members",
    default: { description: "--etcd-listen", derive: (textOf) => textOf("etcd-listen") },
    allowed: "host:port",
    read: (given, flag) => (given === "" ? "" : dialledAddress(given, flag)),
  }),
  peerListen: structured({
    help: "Where the other nodes connect",
    advice: "Nobody else needs to reach it",
    default: "127.0.0.1:7401",
    allowed: "host:port",
    read: parseListenAddress,
  }),
  peerFrames: choice(["on", "off"], {
    help: "Whether this node exchanges messages with other nodes in plain frames, which cost less than gRPC",
    advice:
      "With `off`, all links to and from this node use gRPC, as for a proxy that passes only HTTP/2. Nodes may differ",
    default: "on",
  }),
  clientTlsCert: path({
    help: "Certificate (PEM) of the client port",
    advice:
      "Include intermediate certificates. Its SANs must include the hosts by which clients reach the node. Like all certificate files, it is read again when it changes",
    default: "",
  }),
  clientTlsKey: path({ help: "Its private key, in PEM", default: "" }),
  clientTlsCa: path({
    help: "CA certificates (PEM) that client certificates are verified against",
    advice:
      "If set, clients must present a certificate. A node that joins presents its own, and expects one signed by these CAs",
    default: "",
  }),
  clientTlsCrl: path({
    help: "Revocation lists (CRL, PEM) for client certificates, one after the other",
    advice: "Signed by the same CAs. Connections with a revoked certificate end within a second",
    default: "",
  }),
  peerTlsCert: path({
    help: "Certificate (PEM) of the peer port",
    advice: "Its SANs must include the host of the peer address or the node's name, preferably both",
    default: "",
  }),
  peerTlsKey: path({ help: "Its private key, in PEM", default: "" }),
  peerTlsCa: path({
    help: "CA certificates (PEM) that peer certificates are verified against",
    advice: "Use a CA that signs nothing else, least of all client certificates",
    default: "",
  }),
  peerTlsCrl: path({
    help: "Revocation lists (CRL, PEM) for peer certificates, one after the other",
    default: "",
  }),
  auditLog: optionalOutput({
    help: "A file for a record of every change that clients make, and of every refusal; - for stdout",
    advice: "JSON lines, see [Security](security.md#audit-log). None by default",
    default: "",
  }),
  jwtIssuer: text({
    help: "Issuer of the users' tokens (JWT), as in their `iss`: an OpenID Connect provider, for example",
    advice: "See [Security](security.md#tokens-of-an-issuer). Needs `--jwt-keys` and `--jwt-audience`",
    default: "",
  }),
  jwtKeys: path({
    help: "The issuer's public keys (JWKS): a file, or an https URL",
    advice: "Read again when the file changes; from a URL every five minutes, and for a key that is new",
    default: "",
  }),
  jwtAudience: text({
    help: "Audience that tokens must have in `aud`",
    advice: "Tokens that the same issuer signs for other services are refused",
    default: "",
  }),
  jwtUserClaim: text({
    help: "The claim in such tokens that holds the user's name",
    advice: "A user of that name must exist; its rights are those of its roles here",
    default: "sub",
  }),
  jwtClockSkewMs: wholeNumber({
    help: "Milliseconds by which the issuer's clock may differ",
    advice: "A token stays valid for this much longer",
    unit: "ms",
    default: 30_000,
    min: 0,
    max: 600_000,
  }),
  userRequestsPerSecondMax: wholeNumber({
    help: "Requests per second that the node accepts from one user; without authentication, from one address",
    advice: "See [Rate limits](security.md#rate-limits)",
    unit: "requests",
    default: 0,
    min: 1,
    zeroIsUnbounded: true,
  }),
  userRequestsInFlightMax: wholeNumber({
    help: "Concurrent requests of one user, or address",
    advice: "By default half of what the node accepts in all",
    unit: "requests",
    default: 100_000,
    min: 1,
    zeroIsUnbounded: true,
  }),
  httpListen: structured({
    help: "Where the console, /livez, /readyz and /metrics are",
    default: "127.0.0.1:7402",
    allowed: "host:port",
    read: parseListenAddress,
  }),
  console: choice(["on", "read-only", "off"] as const, {
    help: "Whether the HTTP port serves the console, and whether the console may change anything",
    advice:
      "While authentication is off, `on` and `read-only` show all keys to anyone who reaches the port. See [Console](console.md#who-may-use-it)",
    default: "on",
  }),
  consoleHosts: structured({
    help: "Names by which browsers may reach the console while authentication is off",
    advice:
      "Addresses, `localhost`, names without a domain and the host of `--client-advertise` need not be given, nor does any name with TLS. See [Console](console.md)",
    default: "",
    allowed: "host,…",
    read: (given, flag) => (given === "" ? [] : given.split(",").map((host) => parseHost(host, flag))),
  }),
  httpTlsCert: path({
    help: "Certificate (PEM) of the HTTP port",
    advice: "If set, the port speaks HTTPS only",
    default: "",
  }),
  httpTlsKey: path({ help: "Its private key, in PEM", default: "" }),
  httpTlsCa: path({
    help: "CA certificates (PEM): only clients with a certificate from these CAs may read metrics",
    advice: "/livez and /readyz still answer without a client certificate, as probes have none",
    default: "",
  }),
  httpTlsCrl: path({
    help: "Revocation lists (CRL, PEM) for these client certificates, one after the other",
    default: "",
  }),
  tlsMinVersion: choice(tlsVersions, {
    help: "Oldest accepted version of TLS, on every port",
    advice: "The newest version that both sides support is used",
    default: "1.2",
  }),
  clusterToken: text({
    help: "Nodes of clusters with different tokens refuse each other",
    advice: "Give every cluster its own",
    default: CLUSTER_TOKEN_DEFAULT,
  }),
  heartbeatMs: wholeNumber({
    help: "Milliseconds between heartbeats",
    advice: "The same on every node",
    unit: "ms",
    default: 100,
    min: 10,
    max: 10_000,
  }),
  electionTimeoutMs: wholeNumber({
    help: "Milliseconds of silence after which a node stands for election",
    advice: "At least five heartbeats, and far above the slowest round trip and the slowest fsync",
    unit: "ms",
    default: 1_000,
    min: 50,
    max: 60_000,
  }),
  historyRevisionsKept: wholeNumber({
    help: "Revisions that can still be read and watched from; older ones are compacted",
    advice: "The leader compacts when there are a tenth more",
    unit: "revisions",
    default: 100_000,
    min: 100,
  }),
  historyKeptMs: wholeNumber({
    help: "Milliseconds after which revisions are compacted, however few there are",
    advice:
      "A day by default, so that yesterday's mistake can be undone. A new leader starts counting again, so it may be longer",
    unit: "ms",
    default: 86_400_000,
    min: 1_000,
    zeroIsUnbounded: true,
  }),
  spaceBytesMax: wholeNumber({
    help: "Bytes of keys, values and history beyond which puts are refused",
    advice:
      "Until deletes have freed space. The leader's value applies: give every node the same. Small keys take up to seven times as much memory. See [Quotas and space](operations.md#quotas-and-space)",
    unit: "bytes",
    default: 2_147_483_648,
    min: 1_048_576,
    zeroIsUnbounded: true,
  }),
  diskSpaceMinBytes: wholeNumber({
    help: "Bytes that must stay free on the disk of the data directory",
    advice:
      "With less, the node does not lead; puts are refused while too few nodes have this much. The default is as much as the log may take. See [Low disk space](operations.md#low-disk-space)",
    unit: "bytes",
    default: 268_435_456,
    min: 1,
    zeroIsUnbounded: true,
  }),
  logEntriesKept: wholeNumber({
    help: "Log entries kept for followers that were down; those further behind get a snapshot",
    advice: "With fewer, even a short absence would need a snapshot",
    unit: "entries",
    default: 20_000,
    min: 100,
  }),
  logBytesKept: wholeNumber({
    help: "Maximum bytes of log entries kept",
    advice:
      "This or `--log-entries-kept` applies, whichever is reached first. It also limits the size of `log/`, apart from entries that are not yet in `state.db`. The minimum is the size of the largest batch",
    unit: "bytes",
    default: 268_435_456,
    min: 1_048_576,
  }),
  backupDir: optionalOutput({
    help: "Folder for the backups that this node makes while it leads",
    advice:
      "Best on another machine's disk, and the same for all nodes: see [Backup](backup.md#backup). One folder may serve several clusters. None by default",
    default: "",
  }),
  backupEveryMs: wholeNumber({
    help: "Milliseconds from one backup to the next",
    advice: "A disaster costs what was written since the last one",
    unit: "ms",
    default: 21_600_000,
    min: 1_000,
  }),
  backupsKept: wholeNumber({
    help: "Maximum number of backups; the oldest is removed when there is a new one",
    advice: "A week of them by default",
    unit: "backups",
    default: 28,
    min: 1,
  }),
  metricNames: choice(metricNames, {
    help: "Names of the metrics at /metrics; with etcd, also under the names that etcd's dashboards and alerts expect",
    advice: "See [Metrics](monitoring.md#metrics)",
    default: "quorate",
  }),
  logLevel: choice(logLevels, {
    help: "Minimum severity logged, on stderr",
    advice: "`quorate log level` changes it while the node runs",
    default: "info",
  }),
  slowRequestMs: wholeNumber({
    help: "Requests that take at least this many milliseconds are logged, with what they waited for",
    advice: "At most ten per second. See [Log](monitoring.md#log)",
    unit: "ms",
    default: 1_000,
    min: 1,
    zeroIsUnbounded: true,
  }),
  logFormat: choice(logFormats, {
    help: "Log lines for people or for a collector",
    advice: "Times in ISO 8601, members as `name (id)` with the id of `member list`",
    default: {
      description: "text on a terminal, json elsewhere",
      derive: () => (process.stderr.isTTY === true ? "text" : "json"),
    },
  }),
} as const satisfies Readonly<Record<string, Option<unknown>>>;

type Definitions = typeof optionDefinitions;

/** What an operator sets: the value of each of {@link optionDefinitions}. */
export type OperatorOptions = { readonly [Name in keyof Definitions]: ReturnType<Definitions[Name]["read"]> };

/** What a server is started with. */
export interface ServerOptions extends OperatorOptions {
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
    throw new ConfigurationError("--data-dir is empty: name a folder, or leave the option out");
  }
  if (options.initialCluster.length > 0 && options.join.length > 0) {
    throw new ConfigurationError(
      "--initial-cluster is for the first nodes of a new cluster, --join for a node added later: give one of them",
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
        `${other[0]} and ${flag} are both ${host}:${port}: give each a port of its own`,
      );
    }
  }
  if (options.peerTlsCert !== "" && options.peerTlsCa === "") {
    throw new ConfigurationError(
      "--peer-tls-cert needs --peer-tls-ca: nodes know each other by who signed their certificates",
    );
  }
  const { jwtIssuer, jwtKeys, jwtAudience } = options;
  const given = [jwtIssuer, jwtKeys, jwtAudience].filter((each) => each !== "").length;
  if (given !== 0 && given !== 3) {
    throw new ConfigurationError("--jwt-issuer, --jwt-keys and --jwt-audience go together");
  }
  if (options.electionTimeoutMs < 5 * options.heartbeatMs) {
    throw new ConfigurationError(
      `--election-timeout-ms must be at least five heartbeats (${5 * options.heartbeatMs}) and at most 60000; got ${options.electionTimeoutMs}`,
    );
  }
}
