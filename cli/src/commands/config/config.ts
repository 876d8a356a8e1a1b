import type { CommandGroup } from "../../command.ts";
import { configDiff } from "./diff.ts";
import { configGet } from "./get.ts";
import { configPublish } from "./publish.ts";
import { configRollback } from "./rollback.ts";
import { configSchema } from "./schema.ts";
import { configSet } from "./set.ts";
import { configValidate } from "./validate.ts";
import { configVersions } from "./versions.ts";
import { configWatch } from "./watch.ts";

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
