import type { CommandGroup } from "../../command.ts";
import { logLevel } from "./level.ts";

/** `quorate log …`: controls logging on the nodes. */
export const log: CommandGroup = {
  name: "log",
  summary: "Show and change the log level of the nodes",
  commands: [logLevel],
  examples: [
    ["quorate log level", "Show the level of every node"],
    ["quorate log level debug --node n2", "Log more on one node, until it restarts"],
  ],
};
