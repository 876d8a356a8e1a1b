import type { CommandGroup } from "../../command.ts";
import { certClient } from "./client.ts";
import { certInit } from "./init.ts";
import { certNode } from "./node.ts";
import { certRevoke } from "./revoke.ts";
import { certShow } from "./show.ts";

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
