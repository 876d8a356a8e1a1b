import { existsSync } from "node:fs";
import { join } from "node:path";
import { ConfigurationError } from "../../options/configuration-error.ts";
import { isReachable } from "../../options/open-ports.ts";
import type { ServerOptions } from "../../options/server-options.ts";
import { TLS_FILE } from "../../storage/data-directory.ts";

/**
 * `--insecure` does not override this check, because it is often what remains when a file with the TLS options
 * is left out.
 * @throws ConfigurationError if the node would expose data that TLS has protected so far.
 */
export function checkTlsIsKept({ dataDir, peerListen, peerTlsCa }: ServerOptions): void {
  const file = join(dataDir, TLS_FILE);
  if (peerTlsCa !== "" || !isReachable(peerListen) || !existsSync(file)) return;
  throw new ConfigurationError(
    `this data has been served with TLS, but the node now has no --peer-tls-ca, so anyone could pose as a member and read its data: start it with its TLS options again. To turn TLS off on purpose, delete ${file}`,
  );
}
