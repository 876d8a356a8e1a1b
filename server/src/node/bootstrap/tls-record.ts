import { existsSync } from "node:fs";
import { join } from "node:path";
import { ConfigurationError } from "../../options/configuration-error.js";
import { isReachable } from "../../options/open-ports.js";
import type { ServerOptions } from "../../options/server-options.js";
import { writeDurably } from "../../storage/durable-file.js";

/** Exists in a data directory whose node has run with TLS between the nodes. */
const FILE = "needs-tls.txt";

/**
 * `--insecure` does not override this check, because it is often what remains when a file with the TLS options
 * is left out.
 * @throws ConfigurationError if the node would expose data that TLS has protected so far.
 */
export function checkTlsIsKept({ dataDir, peerListen, peerTlsCa }: ServerOptions): void {
  const file = join(dataDir, FILE);
  if (peerTlsCa !== "" || !isReachable(peerListen) || !existsSync(file)) return;
  throw new ConfigurationError(
    `this node has run with TLS, but now has no --peer-tls-ca, so anyone could pose as a member and read its data: start it with its TLS options again. To turn TLS off on purpose, delete ${file}`,
  );
}

/** Records that a node which has started uses TLS. */
export function recordTls({ dataDir, peerTlsCa }: ServerOptions): void {
  const file = join(dataDir, FILE);
  if (peerTlsCa === "" || existsSync(file)) return;
  writeDurably(file, "While this file exists, the node refuses to serve other machines without TLS.\n");
}
