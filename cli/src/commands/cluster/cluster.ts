import type { CommandGroup } from "../../command.js";
import { clusterLevel } from "./level.js";

/** `quorate cluster …`: cluster-wide commands. */
export const cluster: CommandGroup = {
  name: "cluster",
  summary: "Show the features that all members support",
  commands: [clusterLevel],
  examples: [["quorate cluster level", "Check the feature level before and after an upgrade"]],
};
