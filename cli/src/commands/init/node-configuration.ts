import { portOf } from "#common/address";
import { CONFIG_DIR } from "#common/path-placeholders";
import { adjacentAddresses, isLoopback } from "../../cluster/node-addresses.ts";
import type { ClusterPlan } from "./cluster-plan.ts";
import { CONFIGURATION_FILE, DATA_FOLDER, ROOT_TOKEN_FILE } from "./layout.ts";
import { nodeText, type PlannedNode } from "./planned-nodes.ts";

/** The environment file for `deploy/systemd/quorate.service`. */
export const unitEnvironment = `# Read only by the systemd unit, with this folder at /etc/quorate. These variables override ${CONFIGURATION_FILE}.
QUORATE_CONFIG=/etc/quorate/${CONFIGURATION_FILE}
QUORATE_DATA_DIR=/var/lib/quorate
# Three quarters of 2 GiB of memory.
NODE_OPTIONS=--max-old-space-size=1536
`;

/** Returns the text of a node's configuration file. */
export function nodeConfiguration({ name, peerAddress }: PlannedNode, plan: ClusterPlan): string {
  const { client, http } = adjacentAddresses(peerAddress);
  const backups = plan.backupDir === "" ? "" : `\nbackup-dir: ${quoted(plan.backupDir)}\n`;
  return `# Start this node with \`quorate server --config ${CONFIGURATION_FILE}\`. ${CONFIG_DIR} is the folder of this file.
name: ${name}
# The systemd unit uses /var/lib/quorate instead, and the image /data.
data-dir: ${CONFIG_DIR}/${DATA_FOLDER}
# For 2 GiB of memory and small values.
space-bytes-max: 512MiB

# The token and the founders identify the cluster: leave them unchanged when members change.
cluster-token: ${quoted(plan.clusterToken)}
initial-cluster: ${listOf(plan.founders)}
added-members: ${listOf(plan.added)}
# Set "existing" once the cluster has formed, so that nodes without data never form an empty one.
initial-cluster-state: ${plan.added.length + plan.removed.length === 0 ? "new" : "existing"}
# A node that has lost its data rejoins by itself.
auto-replace: on

# Clients verify this certificate, and authenticate with tokens.
client-listen: ${quoted(listenAddress(client))}
client-advertise: ${quoted(client)}
client-tls-cert: ${CONFIG_DIR}/client-cert.pem
client-tls-key: ${CONFIG_DIR}/client-key.pem
join-tls-ca: ${CONFIG_DIR}/client-ca.pem
root-token-file: ${CONFIG_DIR}/${ROOT_TOKEN_FILE}
# With these lines, every client also needs a certificate from \`quorate cert client\`.
#client-tls-ca: ${CONFIG_DIR}/client-ca.pem
#client-tls-crl: ${CONFIG_DIR}/client-crl.pem

# Nodes verify each other's certificates.
peer-listen: ${quoted(listenAddress(peerAddress))}
peer-tls-cert: ${CONFIG_DIR}/peer-cert.pem
peer-tls-key: ${CONFIG_DIR}/peer-key.pem
peer-tls-ca: ${CONFIG_DIR}/peer-ca.pem
peer-tls-crl: ${CONFIG_DIR}/peer-crl.pem

# The console, probes and metrics.
http-listen: ${quoted(listenAddress(http))}
http-tls-cert: ${CONFIG_DIR}/client-cert.pem
http-tls-key: ${CONFIG_DIR}/client-key.pem
${backups}`;
}

/**
 * A node listens on all interfaces unless it is on loopback, because the address by which others reach it
 * may not be its own, as in a container or behind NAT.
 */
function listenAddress(address: string): string {
  if (isLoopback(address)) return address;
  const wildcard = address.startsWith("[") ? "[::]" : "0.0.0.0";
  return `${wildcard}:${portOf(address)}`;
}

function listOf(nodes: readonly PlannedNode[]): string {
  return `[${nodes.map(nodeText).map(quoted).join(", ")}]`;
}

/** A JSON string is also a YAML string. */
function quoted(text: string): string {
  return JSON.stringify(text);
}
