import { formatClient } from "@quorate/common/client-info";
import { holdersAmong, innerQueues, isInQueue, queuePositionOf } from "@quorate/common/recipes/lock-queues";
import { isClaim } from "@quorate/common/recipes/message-queues";
import type { Entry, ListOptions, Quorate } from "@quorate/sdk";
import { filterOption, matches } from "../../arguments/filter-option.js";
import { withoutSlash } from "../../arguments/option.js";
import { readOptions } from "../../arguments/read-options.js";
import { withClient } from "../../client/client.js";
import { clientsOf } from "../../client/session-clients.js";
import { defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { valueLine } from "../../output/entry.js";
import { tableLines } from "../../output/table.js";
import { listAll } from "../keys/listing.js";
import { lockKeyOf } from "./lock-name.js";

/** A holder or waiter of a lock, semaphore or election. */
export interface Contender {
  readonly state: "holds" | "waits";
  /** The name that the client supplied; "" for none. */
  readonly name: string;
  readonly token: number;
  /** For a client of the etcd API: its lease ID in hexadecimal, as etcdctl prints it. */
  readonly etcdLease?: string;
}

/** The holders and waiters of `key`, in queue order. */
export function contendersOf(key: string, entries: Iterable<Entry>): Contender[] {
  const found = [...entries].flatMap((entry) => {
    const position = queuePositionOf(entry);
    if (position?.key === key) return [{ entry, kind: position.kind }];
    // Also accept the entries of a plain lock that is named like a read-write or semaphore queue
    // (`/jobs/write`), and entries detached from their lease. An entry that never had a lease is ordinary
    // sequential data.
    return isInQueue(key, entry) && (entry.lease !== 0 || entry.version > 1)
      ? [{ entry, kind: "exclusive" as const }]
      : [];
  });
  found.sort((a, b) => a.entry.createRevision - b.entry.createRevision);
  const holds = holdersAmong(found.map(({ kind }) => kind));
  return found.map(({ entry, kind }, at) => ({
    state: holds[at] ? "holds" : "waits",
    name: entry.text(),
    token: entry.createRevision,
    ...(kind === "etcd" ? { etcdLease: BigInt(entry.exactLease ?? entry.lease).toString(16) } : {}),
  }));
}

/** `quorate who [KEY]`: lists the holders and waiters of one lock or of all locks. */
export const who = defineCommand({
  name: "who",
  summary: "Show the holders and waiters of locks, semaphores and elections; exits 1 if there are none",
  details:
    "Lists native and etcd clients, each with its name and the application, host and PID of its session. Only administrators see these session details for other users, and a serializable read omits them. The workers of a group hold the locks of its partitions.",
  positionals: {
    key: { describe: "The lock; without it, all locks", completes: "key" },
  },
  options: {
    recursive: { type: "boolean", short: "r", describe: "Show all locks at and below KEY" },
    ...filterOption,
    consistency: readOptions.consistency,
  },
  examples: [
    ["quorate who /locks/backup", "Find out which process holds the backup lock"],
    [
      "quorate who --filter backup",
      "Show all locks whose key, name, host or application contains the given text",
    ],
  ],
  async run(argv, context) {
    const { key: given = "/", consistency, filter } = argv;
    const key = argv.recursive ? withoutSlash(given) : await lockKeyOf(given, context, consistency);
    const isMany = argv.recursive || key === "/";
    const all = await withClient(context, { session: "none" }, async (client) => {
      const locks = isMany ? await locksBelow(client, key, { consistency }) : [key];
      const found: (Contender & { key: string; session: number })[] = [];
      for (const lock of locks) {
        const entries = await queueOf(client, lock, { consistency });
        const sessions = new Map(entries.map(({ createRevision, lease }) => [createRevision, lease]));
        for (const each of contendersOf(lock, entries)) {
          found.push({ key: lock, ...each, session: sessions.get(each.token) ?? 0 });
        }
      }
      // Looking up a session needs a quorum.
      const sessions = consistency === "serializable" ? [] : found.map(({ session }) => session);
      const clients = await clientsOf(client, sessions);
      return found.map(({ session, ...each }) => ({ ...each, client: clients.get(session) }));
    });
    const cellsOf = ({
      key: lock,
      state,
      name,
      token,
      etcdLease,
      client,
    }: (typeof all)[number]): string[] => [
      ...(isMany ? [lock] : []),
      state,
      valueLine(Buffer.from(name)) || (etcdLease === undefined ? "-" : `etcd lease ${etcdLease}`),
      String(token),
      formatClient(client) || "-",
    ];
    const contenders = all.filter((each) => matches(filter, cellsOf(each)));
    if (contenders.length === 0) {
      const none = isMany
        ? "no lock is held at or below this path"
        : "there is no holder; add --recursive to include the locks below it";
      throw new CommandFailure(
        exitCode.failed,
        `${key}: ${all.length > 0 ? "nothing matches --filter" : none}`,
      );
    }
    const headings = [...(isMany ? ["LOCK"] : []), "", "WHO", "TOKEN", "CLIENT"];
    const columns = headings.map((heading) => ({ heading, align: "left" }) as const);
    context.output.document(
      { key, contenders },
      () => `${tableLines(columns, contenders.map(cellsOf)).join("\n")}\n`,
      contenders,
    );
  },
});

/** Reads a lock's queue entries, skipping other keys under the lock, which may be application data. */
async function queueOf(client: Quorate, key: string, options: ListOptions): Promise<Entry[]> {
  const queues = [key, ...innerQueues.map((queue) => `${key}/${queue}`)];
  const listings = await Promise.all(queues.map((queue) => listAll(client, queue, options)));
  return listings.flatMap(({ nodes }) => nodes.flatMap(({ entry }) => entry ?? []));
}

/** Finds the locks that have a holder or waiter by scanning key names. */
async function locksBelow(client: Quorate, root: string, options: ListOptions): Promise<string[]> {
  const locks = new Set<string>();
  for await (const entry of client.walk(root, { ...options, keysOnly: true })) {
    const key = queuePositionOf(entry)?.key;
    if (key !== undefined && !isClaim(key)) locks.add(key);
  }
  return [...locks].sort();
}
