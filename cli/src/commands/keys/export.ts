import { remainingField } from "@quorate/common/backup/exported-key";
import type { Entry, Quorate } from "@quorate/sdk";
import { readOf, readOptions } from "../../arguments/read-options.js";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { entryJson, valueJson } from "../../output/entry.js";
import { historyJson } from "../../output/json.js";
import { allKeys } from "./all-keys.js";
import { patternHint } from "./not-found.js";
import { readableLease } from "./readable-lease.js";

/** The number of keys that are printed with one write, and whose leases are read at once. */
const GROUP_KEYS_MAX = 128;
/** The size of the values at which a group ends early. */
const GROUP_BYTES_MAX = 1_048_576;

/** `quorate export [PATH]`: prints the keys and values of a subtree of any size, at a single revision. */
export const exportCommand = defineCommand({
  name: "export",
  summary: "Print a key and everything below it, with values, as of one revision",
  details:
    "The output can be read by `quorate import`. It has one line of JSON per key (also with -o json), or one document with -o yaml. A key with a TTL has the time that it has left in `remainingMs`. If there are no keys, the command prints only a note on stderr, and with -o yaml it exits with 1.",
  formats: ["jsonl", "json", "yaml"],
  positionals: {
    path: {
      describe: "The root of the subtree (default: all keys, including those without a leading /)",
      completes: "key",
      directory: true,
    },
  },
  options: {
    bare: {
      type: "boolean",
      describe: "Print only keys and values, without revisions, so that exports are easy to compare",
    },
    ...readOptions,
  },
  examples: [
    ["quorate export /app > app.jsonl", "Print one line per key, with its value and revisions"],
    ["quorate export /app --bare -o yaml > app.yaml", "Export for editing or version control"],
  ],
  async run(argv, context) {
    const exported = await withClient(context, { session: "none" }, async (client) => {
      const root = argv.path ?? (await allKeys(client, context.terminal, readOf(argv))).root;
      const { timeMs } = await client.status();
      // Reading a lease needs a quorum.
      const as = { isBare: argv.bare, readsLeases: argv.consistency !== "serializable", beganMs: timeMs };
      const record = (entry: Entry): Promise<object> => recordOf(client, entry, as);
      let keys = 0;
      for await (const entries of inGroups(client.walk(root, readOf(argv)))) {
        await context.output.events(await Promise.all(entries.map(record)));
        keys += entries.length;
      }
      return keys;
    });
    // Report a path without keys, so that a typo does not silently produce an empty export.
    if (exported > 0 || argv.path === undefined || argv.path === "/") return;
    const nothing = `${argv.path}: no keys at or below this path${patternHint(argv.path)}`;
    if (context.output.format === "yaml") throw new CommandFailure(exitCode.failed, nothing);
    context.terminal.error(`quorate: ${nothing}`);
  },
});

async function* inGroups(entries: AsyncIterable<Entry>): AsyncGenerator<Entry[]> {
  let group: Entry[] = [];
  let bytes = 0;
  for await (const entry of entries) {
    bytes += entry.value.length;
    if (group.push(entry) < GROUP_KEYS_MAX && bytes < GROUP_BYTES_MAX) continue;
    yield group;
    group = [];
    bytes = 0;
  }
  yield group;
}

interface RecordOptions {
  readonly isBare: boolean;
  /** Whether a key's remaining time comes from its lease, which knows about renewals. */
  readonly readsLeases: boolean;
  readonly beganMs: number;
}

async function recordOf(
  client: Quorate,
  entry: Entry,
  { isBare, readsLeases, beganMs }: RecordOptions,
): Promise<object> {
  const record = isBare ? { key: entry.path, ...valueJson(entry.value) } : entryJson(entry);
  if (entry.lease === 0) return record;
  const history = isBare ? {} : historyJson(client.historyId);
  if (entry.ttlMs === undefined) return { ...record, ...history };
  const lease = readsLeases ? await readableLease(client, entry.lease) : undefined;
  const { remainingMs } = lease ?? remainingField(entry, beganMs);
  return { ...record, ...history, remainingMs };
}
