import type { CommandGroup } from "../../command.js";
import { configDiff } from "./diff.js";
import { configGet } from "./get.js";
import { configPublish } from "./publish.js";
import { configRollback } from "./rollback.js";
import { configSchema } from "./schema.js";
import { configSet } from "./set.js";
import { configValidate } from "./validate.js";
import { configVersions } from "./versions.js";
import { configWatch } from "./watch.js";

/** `quorate config …`: manages the configuration documents that applications read with the SDK's `config`. */
export const config: CommandGroup = {
  name: "config",
  summary: "Read and publish configurations: sets of documents that change atomically",
  commands: [
    configGet,
    configSet,
    configPublish,
    configValidate,
    configSchema,
    configWatch,
    configVersions,
    configDiff,
    configRollback,
  ],
  examples: [
    ["quorate config get /config/shop", "Print all documents at one revision"],
    ["quorate config set /config/shop limits '{requests: 100}'", "One document"],
    ["quorate config publish /config/shop shop.yaml", "Publish several documents atomically"],
    ["quorate config versions /config/shop", "Show the version history"],
    ["quorate config rollback /config/shop 42", "Roll back to revision 42"],
  ],
};
