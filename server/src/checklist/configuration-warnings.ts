import { resolve, sep } from "node:path";
import { formatAddress, type HostAndPort, hostOf, isWildcardHost } from "#common/address";
import { exposesKeys } from "../api/console/exposure.ts";
import { isReachable, portThatNeedsAuthentication } from "../options/open-ports.ts";
import type { ServerOptions } from "../options/server-options.ts";

/** An item of the production checklist that a node does not meet. */
export interface ConfigurationWarning {
  /** The name of the check in the output of `quorate doctor`; stable, for scripts. */
  readonly check: string;
  readonly problem: string;
  /** What to do, as a clause in lower case. */
  readonly advice: string;
}

/** What the warnings depend on besides the options. It can change while the node runs. */
export interface Circumstances {
  readonly isAuthOn: boolean;
  /** Whether the administrator root exists, whom `--root-token-file` creates. */
  readonly hasRoot: boolean;
  /** Why the backup directory cannot be written; undefined if no reason is known. */
  readonly backupDirProblem: string | undefined;
}

/** Lists what a node lacks for production. Its log, `quorate doctor` and the console all show this list. */
export function configurationWarnings(
  options: ServerOptions,
  { isAuthOn, hasRoot, backupDirProblem }: Circumstances,
): ConfigurationWarning[] {
  return [
    ...(isAuthOn ? [] : unusedRootToken(options, hasRoot)),
    ...(isAuthOn ? [] : onlyOwnMachine(options)),
    ...advertisedEndpoint(options),
    ...clientPort("client port", options.clientListen, options, isAuthOn),
    ...clientPort("etcd port", options.etcdListen, options, isAuthOn),
    ...openConsole(options, isAuthOn),
    ...peerPort(options),
    ...httpPort(options),
    ...missingBackups(options),
    ...backupLocation(options),
    ...backupDirectory(options, backupDirProblem),
  ];
}

/** Applies to any address, because the option shows that the operator expects authentication. */
function unusedRootToken({ rootTokenFile }: ServerOptions, hasRoot: boolean): ConfigurationWarning[] {
  if (rootTokenFile === "") return [];
  const [check, cause] = hasRoot
    ? ["authentication disabled", "an administrator has turned it off"]
    : ["authentication", "the cluster has users, but not the administrator root, whom that option creates"];
  const problem = `authentication is off despite --root-token-file, so every client has full access: ${cause}`;
  return [{ check, problem, advice: "run `quorate auth enable` once your applications have credentials" }];
}

function onlyOwnMachine(options: ServerOptions): ConfigurationWarning[] {
  if (portThatNeedsAuthentication(options) === undefined) return [];
  const problem = "authentication is off, so this node serves only its own machine";
  const advice = "run `quorate auth enable`, or restart the node with --insecure to let everybody in";
  return [{ check: "authentication", problem, advice }];
}

function advertisedEndpoint({ clientAdvertise }: ServerOptions): ConfigurationWarning[] {
  if (!isWildcardHost(hostOf(clientAdvertise))) return [];
  const problem = `the advertised endpoint ${clientAdvertise} is not reachable from other machines`;
  return [{ check: "advertised endpoint", problem, advice: "set --client-advertise" }];
}

/** Checks the client port or the etcd port, which share their certificates and users. */
function clientPort(
  check: string,
  address: HostAndPort | undefined,
  { clientTlsCert, clientTlsCa, insecure }: ServerOptions,
  isAuthOn: boolean,
): ConfigurationWarning[] {
  if (address === undefined || !isReachable(address)) return [];
  const hasTls = clientTlsCert !== "";
  if (insecure && !isAuthOn && clientTlsCa === "") {
    const problem = `anyone who can reach ${formatAddress(address)} can read and write everything`;
    const advice = hasTls
      ? "run `quorate auth enable`, or require client certificates with --client-tls-ca"
      : "enable TLS with --client-tls-cert, and run `quorate auth enable` or set --client-tls-ca";
    return [{ check, problem, advice }];
  }
  if (hasTls) return [];
  const problem = `anyone who can observe the traffic of ${formatAddress(address)} can steal the tokens in it`;
  return [{ check, problem, advice: "enable TLS with --client-tls-cert and --client-tls-key" }];
}

function openConsole(options: ServerOptions, isAuthOn: boolean): ConfigurationWarning[] {
  if (!exposesKeys(options, isAuthOn)) return [];
  const access = options.console === "on" ? "read and write" : "read";
  const problem = `the console lets anyone who reaches ${formatAddress(options.httpListen)} ${access} all keys`;
  return [{ check: "console", problem, advice: "use `quorate auth enable`, --http-tls-ca or --console off" }];
}

function peerPort({ peerListen, peerTlsCa }: ServerOptions): ConfigurationWarning[] {
  if (!isReachable(peerListen) || peerTlsCa !== "") return [];
  const problem = `anyone who can reach ${formatAddress(peerListen)} can impersonate a cluster member`;
  const advice = "enable TLS on all nodes with --peer-tls-cert, --peer-tls-key and --peer-tls-ca";
  return [{ check: "peer port", problem, advice }];
}

function httpPort(options: ServerOptions): ConfigurationWarning[] {
  if (!isReachable(options.httpListen) || options.httpTlsCert !== "") return [];
  const served = options.console === "off" ? "metrics" : "metrics and the console";
  const problem = `${formatAddress(options.httpListen)} serves ${served} without encryption`;
  const advice =
    "enable TLS with --http-tls-cert and --http-tls-key, and switch probes and scrapers to HTTPS";
  return [{ check: "http port", problem, advice }];
}

function missingBackups(options: ServerOptions): ConfigurationWarning[] {
  if (options.backupDir !== "" || !servesNetwork(options)) return [];
  const problem = "scheduled backups are not configured";
  return [{ check: "backups", problem, advice: "set --backup-dir on every node" }];
}

function backupLocation(options: ServerOptions): ConfigurationWarning[] {
  const { backupDir, dataDir } = options;
  if (backupDir === "" || !servesNetwork(options)) return [];
  if (!`${resolve(backupDir)}${sep}`.startsWith(`${resolve(dataDir)}${sep}`)) return [];
  const problem = `the backups in ${backupDir} are inside the data directory, and would be lost with it`;
  const advice = "set --backup-dir to another machine's disk, or copy them to one regularly";
  return [{ check: "backup location", problem, advice }];
}

function backupDirectory({ backupDir }: ServerOptions, reason: string | undefined): ConfigurationWarning[] {
  if (reason === undefined) return [];
  const problem = `backups cannot be written to ${backupDir} (${reason})`;
  const advice =
    "let the node's user write there (under systemd, with ReadWritePaths=), or change --backup-dir";
  return [{ check: "backup directory", problem, advice }];
}

function servesNetwork({ clientListen, peerListen, etcdListen }: ServerOptions): boolean {
  return [clientListen, peerListen, etcdListen].some(
    (address) => address !== undefined && isReachable(address),
  );
}
