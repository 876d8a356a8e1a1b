import type { PeerCertificate } from "node:tls";
import { hostOf, isWildcardHost } from "#common/address";
import { shellWord } from "#common/shell-word";
import { expectedServer } from "#proto";
import type { ServerOptions } from "../options/server-options.ts";
import type { ConfigurationWarning } from "./configuration-warnings.ts";

/** What a node presents to those who dial it. Both can change while it runs. */
export interface Presented {
  /** The certificate that a port uses now; undefined without TLS. */
  certificateOf(port: "client" | "peer"): PeerCertificate | undefined;
  /** Where the other members dial this node; "" while it does not know. */
  peerAddress(): string;
}

/** Lists the addresses that a node tells others to dial, but for which its certificate is not valid. */
export function certificateNameWarnings(
  options: ServerOptions,
  presented: Presented,
): ConfigurationWarning[] {
  const advertised = [
    ["client", "endpoint", options.clientAdvertise],
    ["client", "etcd endpoint", options.etcdListen === undefined ? "" : options.etcdAdvertise],
    ["peer", "peer address", presented.peerAddress()],
  ] as const;
  return advertised.flatMap(([port, what, address]) => {
    const certificate = presented.certificateOf(port);
    const host = hostOf(address);
    if (certificate === undefined || host === "" || isWildcardHost(host)) return [];
    if (expectedServer(host).verify.checkServerIdentity(host, certificate) === undefined) return [];
    const problem = `the certificate in --${port}-tls-cert is not valid for ${host}, so connections to the advertised ${what} ${address} fail verification`;
    const advice = `issue one with that name, and copy it to the node: \`quorate init --update\` for a cluster from \`quorate init\`, otherwise \`quorate cert node ${options.name} --host ${shellWord(host)} --force\``;
    return [{ check: "certificate names", problem, advice }];
  });
}
