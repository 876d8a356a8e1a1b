import { Client, credentials } from "@grpc/grpc-js";
import { hostOf } from "#common/address";
import { expectedServer, renewingCredentials } from "#proto/etcd";
import type { EtcdAccess } from "./etcd-options.ts";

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
  const server = expectedServer(hostOf(endpoint));
  const current = () => ({ credentials: credentials.createFromSecureContext(tls(), server.verify) });
  return new Client(endpoint, renewingCredentials(current().credentials, current), {
    ...options,
    ...server.options,
  });
}

/** Extracts the cause of a connection failure from a grpc-js error message. */
export function reasonIn(details: string): string {
  return details
    .replace(/^No connection established\. Last error: (?:Error: )?/, "")
    .replace(/\.? ?Resolution note:.*$/, "");
}
