import { holdersAmong, innerQueues, queuePositionOf } from "@quorate/common/recipes/lock-queues";
import type { Entry } from "@quorate/sdk";
import { readOptions } from "../../arguments/read-options.js";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { tableLines } from "../../output/table.js";
import { listAll } from "../keys/listing.js";

/** One who holds something, or waits for it. */
export interface Contender {
  readonly state: "holds" | "waits";
  /** The name that it gave; "" for none. */
  readonly name: string;
  readonly token: number;
  /** For a client of the etcd API: its lease ID in hexadecimal, as etcdctl prints it. */
  readonly etcdLease?: string;
}

/** Who holds what is at `key`, and who waits, in the order of the queue. */
export function contendersOf(key: string, entries: Iterable<Entry>): Contender[] {
  const found = [...entries].flatMap((entry) => {
    const position = queuePositionOf(entry);
    if (position?.key === key) return [{ entry, kind: position.kind }];
    // A plain lock whose own name is that of an inner queue, such as `/jobs/write`.
    const isDirectlyBelow = entry.path.lastIndexOf("/") === key.length;
    return position !== undefined && isDirectlyBelow ? [{ entry, kind: "exclusive" as const }] : [];
  });
  found.sort((a, b) => a.entry.createRevision - b.entry.createRevision);
  const holds = holdersAmong(found.map(({ kind }) => kind));
  return found.map(({ entry, kind }, at) => ({
    state: holds[at] ? "holds" : "waits",
    name: entry.text(),
    token: entry.createRevision,
    ...(kind === "etcd" ? { etcdLease: entry.path.slice(key.length + 1) } : {}),
  }));
}

/** `quorate who KEY`: who holds a lock, permit or leadership, and who waits for it. */
export const who = defineCommand({
  name: "who",
  summary: "Show who holds a lock, permit or leadership, and who waits; exits 1 if there is no holder",
  details:
    "Lists clients of both APIs. For a `quorate` command it shows the user, machine, process and time; for an application, the name that it gave.",
  positionals: { key: { describe: "The lock, an absolute path", required: true, completes: "key" } },
  options: { consistency: readOptions.consistency },
  examples: [["quorate who /locks/backup", "Find out which process holds the backup lock"]],
  async run({ key, consistency }, context) {
    const contenders = await withClient(context, { session: "none" }, async (client) => {
      // Not everything below the key: data may lie there, too.
      const listings = await Promise.all(
        [key, ...innerQueues.map((queue) => `${key}/${queue}`)].map((queue) =>
          listAll(client, queue, { consistency }),
        ),
      );
      return contendersOf(
        key,
        listings.flatMap(({ nodes }) => nodes.flatMap(({ entry }) => entry ?? [])),
      );
    });
    if (contenders.length === 0) throw new CommandFailure(exitCode.failed, `${key}: there is no holder`);
    const columns = ["", "WHO", "TOKEN"].map((heading) => ({ heading, align: "left" }) as const);
    const rows = contenders.map(({ state, name, token, etcdLease }) => [
      state,
      name || (etcdLease === undefined ? "-" : `etcd lease ${etcdLease}`),
      String(token),
    ]);
    context.output.document(
      { key, contenders },
      () => `${tableLines(columns, rows).join("\n")}\n`,
      contenders,
    );
  },
});
