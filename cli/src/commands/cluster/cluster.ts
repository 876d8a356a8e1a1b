import type { CommandGroup } from "../../command.ts";
import { clusterLevel } from "./level.ts";

/** `quorate cluster …`: cluster-wide commands. */
export const cluster: CommandGroup = {
  name: "cluster",
  summary: "Show the features that all members support",
  commands: [clusterLevel],
  examples: [["quorate cluster level", "Check the feature level before and after an upgrade"]],
};
