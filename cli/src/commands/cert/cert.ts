import type { CommandGroup } from "../../command.js";
import { certClient } from "./client.js";
import { certInit } from "./init.js";
import { certNode } from "./node.js";
import { certRevoke } from "./revoke.js";
import { certShow } from "./show.js";

/** `quorate cert …`: manages TLS certificates. */
export const cert: CommandGroup = {
  name: "cert",
  summary: "Create TLS certificates for a cluster and its clients",
  commands: [certInit, certNode, certClient, certRevoke, certShow],
  examples: [
    ["quorate cert init", "Create the CAs, once for each cluster"],
    [
      "quorate cert node n1 --host n1.example.com",
      "Create a node's certificates, and print the flags to start it with",
    ],
    ["quorate cert client ann", "Create a certificate for a person or application"],
    ["quorate cert revoke ann", "Revoke a client's certificate"],
    ["quorate cert show certs/n1.crt", "Show a certificate's subject and expiry"],
  ],
};
