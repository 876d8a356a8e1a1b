import type { Finding } from "./finding.js";

/** The finding for a node whose console serves keys without credentials. */
export const exposedConsole: Omit<Finding, "node"> = {
  severity: "risky",
  check: "console",
  problem: "its console exposes all keys on the HTTP port without authentication",
  advice: "Start the node with --console off or --http-tls-ca, or run `quorate auth enable`.",
};
