import { isIP } from "node:net";
import { checkServerIdentity } from "node:tls";
import { Client, credentials } from "@grpc/grpc-js";
import type { EtcdAccess } from "./etcd-options.js";

/** etcd's responses have no size limit. Like etcdctl and the SDK, the client ignores `http_proxy`. */
const options = {
  "grpc.max_receive_message_length": -1,
  "grpc.max_send_message_length": -1,
  "grpc.enable_http_proxy": 0,
};

/**
 * Creates a client for one etcd member. With TLS, the member's certificate must match the endpoint's host.
 */
export function clientOf(endpoint: string, tls: EtcdAccess["tls"]): Client {
  if (tls === undefined) return new Client(endpoint, credentials.createInsecure(), options);
  const host = endpoint.replace(/:\d+$/, "").replace(/^\[(.*)\]$/, "$1");
  const secured = credentials.createSsl(tls.ca ?? null, tls.key ?? null, tls.cert ?? null, {
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
  });
  // RFC 6066 forbids an IP address as the TLS server name, and Node.js warns if one is used.
  const name = isIP(host) === 0 ? host : "etcd";
  return new Client(endpoint, secured, { ...options, "grpc.ssl_target_name_override": name });
}

/** Extracts the cause of a connection failure from a grpc-js error message. */
export function reasonIn(details: string): string {
  return details
    .replace(/^No connection established\. Last error: (?:Error: )?/, "")
    .replace(/\.? ?Resolution note:.*$/, "");
}
