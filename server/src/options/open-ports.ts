import { formatAddress, type HostAndPort } from "#common/address";
import { isLoopbackHost } from "#common/loopback";
import { ConfigurationError } from "./configuration-error.ts";

/** The options that decide whether strangers can get in. */
interface PortOptions {
  readonly insecure: boolean;
  readonly clientListen: HostAndPort;
  readonly etcdListen: HostAndPort | undefined;
  readonly peerListen: HostAndPort;
  readonly clientTlsCa: string;
  readonly peerTlsCa: string;
}

const INIT = "`quorate init` prepares a secure cluster";
const INSECURE =
  "If your network keeps strangers out, or to run an open cluster as before, add --insecure (QUORATE_INSECURE=true)";

/** Whether other machines can connect to a port. */
export function isReachable({ host }: HostAndPort): boolean {
  return !isLoopbackHost(host);
}

/** Returns a port at which only authentication keeps other machines out, unless the node is meant to be open. */
export function portThatNeedsAuthentication(options: PortOptions): HostAndPort | undefined {
  if (options.insecure || options.clientTlsCa !== "") return undefined;
  return [options.clientListen, options.etcdListen].find((port) => port !== undefined && isReachable(port));
}

/** @throws ConfigurationError if other machines could pose as members. */
export function checkPeerPort({ insecure, peerListen, peerTlsCa }: PortOptions): void {
  if (insecure || peerTlsCa !== "" || !isReachable(peerListen)) return;
  throw new ConfigurationError(
    `--peer-listen ${formatAddress(peerListen)} has no TLS, so anyone who reaches it could pose as a member: set --peer-tls-cert, --peer-tls-key and --peer-tls-ca. ${INIT}. ${INSECURE}`,
  );
}

/**
 * For a node whose cluster has authentication off.
 * @throws ConfigurationError if other machines could use it.
 */
export function checkOpenCluster(options: PortOptions): void {
  const port = portThatNeedsAuthentication(options);
  if (port === undefined) return;
  throw new ConfigurationError(
    `authentication is off, so anyone who reaches ${formatAddress(port)} could read and change all data. ${INIT}; a new one needs --root-token-file or --client-tls-ca. ${INSECURE}. Also start the node once with that flag if you want to run \`quorate auth enable\`, or ran it while this node was down`,
  );
}
