import type { Member } from "#sdk";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";

import { type FeatureLevel, featureLevelOf } from "./feature-level.ts";

/** `quorate cluster level`: shows the feature level, and which members prevent it from rising. */
export const clusterLevel = defineCommand({
  name: "cluster level",
  summary: "Show the feature level that all members support, and which members limit it",
  details:
    "While members run different versions, the cluster uses only the features of the oldest. Once the level has risen and the log uses it, an older version can no longer run: you can downgrade only until then.",
  examples: [
    [
      "quorate cluster level --output json",
      'Print JSON of the form {"level", "newest", "heldBackBy": [name], "waiting": [{level, feature}], "members": [{name, level}]}',
    ],
  ],
  async run(_, context) {
    const members = await withClient(context, { session: "none" }, (client) => client.members());
    const found = featureLevelOf(members);
    const each = members.map(({ name, format }) => ({ name, level: format }));
    context.output.document({ ...found, members: each }, () => levelText(found, members));
  },
});

function levelText({ level, newest, heldBackBy, waiting }: FeatureLevel, members: readonly Member[]): string {
  if (heldBackBy.length === 0) return `level ${level}, supported by all members (${members.length})\n`;
  const older = members.filter(({ name }) => heldBackBy.includes(name));
  const lines = older.map(({ name, format }) =>
    format === 0
      ? `${name} has not joined yet: start it, or remove it`
      : `${name} supports only level ${format}: upgrade it`,
  );
  return [
    level === 0 ? "the feature level is not known yet" : `level ${level}, of ${newest}`,
    ...lines,
    "These features are unavailable until then:",
    ...waiting.map(({ feature }) => `  ${feature}`),
  ]
    .map((line) => `${line}\n`)
    .join("");
}
