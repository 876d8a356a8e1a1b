import { keptValues, type Values } from "#common/recipes/config-state";
import { documentNamePattern } from "#common/recipes/configurations";
import type { Entry } from "#sdk";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { forEachState, runForState } from "../../programs/each-state.ts";
import { untilInterrupted } from "../../signals/interruption.ts";
import { readOptionalCommand } from "../lock/hold-options.ts";
import { configPathArgument } from "./documents.ts";

/** `quorate config watch PATH`: prints the configuration whenever it changes, until interrupted. */
export const configWatch = defineCommand({
  name: "config watch",
  summary: "Follow a configuration, until Ctrl-C",
  details:
    "Prints the current documents as one line, and another line after each change. If you specify a command after --, it is run for each version instead, with the documents on stdin and QUORATE_CONFIG_REVISION in its environment. A version with invalid JSON is reported on stderr and skipped.",
  positionals: { path: configPathArgument },
  afterDashes: "command…",
  examples: [["quorate config watch /config/shop -- ./reload.sh", "Run a command for each version"]],
  async run({ path }, context) {
    const { output, terminal } = context;
    const command = readOptionalCommand(context.afterDashes);
    const show = async (revision: number, documents: object, signal: AbortSignal): Promise<void> => {
      const line = `${JSON.stringify(documents)}\n`;
      if (command === undefined) {
        await output.event(
          () => ({ revision, documents }),
          () => `${revision}\t${line}`,
        );
        return;
      }
      const environment = { QUORATE_CONFIG_REVISION: String(revision) };
      await runForState(command, { environment, input: Buffer.from(line) }, terminal, signal);
    };
    await untilInterrupted(terminal, (signal) =>
      withClient(context, { session: "none", signal }, async (client) => {
        // Use a cache, because a Config watches only the documents that existed when it was opened.
        const cache = await client.cache(path, { signal });
        const home = cache.history;
        let last: { history?: string | undefined; values?: Values; kept?: Values } = {};
        const next = async (): Promise<void> => {
          const { history } = cache;
          const { revision, documents, problems } = presentState(path, cache.entries());
          const skipped = `skipped the invalid version at revision ${revision}: ${problems.join("; ")}`;
          if (problems.length > 0) return terminal.error(`quorate: ${path}: ${skipped}`);
          const isNew = last.history !== undefined && last.history !== history;
          const kept = keptValues(history === home ? undefined : isNew ? last.values : last.kept, documents);
          if (kept.size > 0) terminal.error(`quorate: ${path}: the new cluster lacks ${[...kept.keys()]}`);
          if (kept.size > 0 && documents.size === 0) return;
          const values = new Map([...kept, ...documents].sort(([a], [b]) => (a < b ? -1 : 1)));
          last = { history, values, kept };
          return show(revision, Object.fromEntries(values), signal);
        };
        await forEachState(cache, next, signal);
      }),
    );
  },
});

/**
 * Reads the direct children of the path, and reports documents that are not JSON. Deeper keys hold earlier
 * versions. They count for the revision, so that a publication that only deletes raises it.
 */
function presentState(path: string, entries: readonly Entry[]) {
  const directory = path === "/" ? path : `${path}/`;
  const documents = new Map<string, unknown>();
  const problems: string[] = [];
  let revision = 0;
  for (const entry of entries) {
    revision = Math.max(revision, entry.modRevision);
    const name = entry.path.slice(directory.length);
    if (name === "" || name.includes("/")) continue;
    try {
      documents.set(name, entry.json());
    } catch (error) {
      if (documentNamePattern.test(name)) problems.push(`${name}: ${error}`);
    }
  }
  return { revision, documents, problems };
}
