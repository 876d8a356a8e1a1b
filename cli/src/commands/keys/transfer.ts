import { type Lifetime, lifetimeOfCopy, transferRules } from "#common/backup/copy-plan";
import { shellWord } from "#common/shell-word";
import type { Entry, MutationOptions, Quorate } from "#sdk";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { count } from "../../output/quantity.ts";
import { TXN_BYTES_MAX, TXN_OPS_MAX } from "./bounds.ts";
import { copyTarget } from "./copy-target.ts";
import { wholeStore } from "./foreign-names.ts";
import type { LeftAlone } from "./left-alone.ts";
import { notFound } from "./not-found.ts";
import { below, type Relocation, relocated } from "./relocation.ts";

/** A subtree to copy or move. */
export interface Transfer extends Relocation {
  /** Whether to delete the source. */
  readonly move: boolean;
  /** Whether keys at the destination may be overwritten. */
  readonly overwrite: boolean;
  readonly fenced: Pick<MutationOptions, "fence">;
}

/**
 * Copies or moves a subtree atomically. Fails if the source changes concurrently.
 *
 * @returns the keys of the source, and the revision of the transaction.
 * @throws CommandFailure when the source is empty, the destination exists, the subtree is too large for
 * one transaction, or a move would have to leave out a key. `left` gets such keys.
 */
export async function transfer(
  client: Quorate,
  { from, to, move, overwrite, fenced }: Transfer,
  left: LeftAlone,
): Promise<{ readonly paths: readonly string[]; readonly revision: number }> {
  const [source, destination] = [below(from), below(to)];
  if (from === wholeStore || destination.subarray(0, source.length).equals(source)) {
    throw new CommandFailure(exitCode.usage, `cannot ${move ? "move" : "copy"} ${from} into itself (${to})`);
  }
  const { compare, op } = await import("#sdk");
  const entries = await entriesAt(client, { from, to });
  const copies = await planCopies(client, entries, { from, to }, left);
  if (left.keys > 0 && (move || copies.length === 0)) {
    const others =
      copies.length === 0
        ? ""
        : `, or copy the other keys with \`quorate cp ${shellWord(from)} ${shellWord(to)}\``;
    throw new CommandFailure(
      exitCode.failed,
      `nothing was ${move ? "moved" : "copied"}: stop the clients that own those keys${others}`,
    );
  }
  const { succeeded, revision } = await client.txn(
    {
      compares: [
        // A changed or deleted key fails its own compare; a new one fails the recursive compare.
        ...entries.map(({ path, modRevision }) => compare.modRevision(path).equals(modRevision)),
        compare.modRevision(from, { recursive: true }).lessThan(newestOf(entries) + 1),
        ...(overwrite ? [] : [compare.version(to, { recursive: true }).equals(0)]),
      ],
      then: [
        ...copies.map(({ path, value, lifetime }) => op.put(path, value, lifetime)),
        ...(move ? [op.delete(from, { recursive: true })] : []),
      ],
    },
    fenced,
  );
  if (succeeded) return { paths: entries.map(({ path }) => path), revision };
  const { keys } = await client.stat(to);
  throw new CommandFailure(
    exitCode.failed,
    keys > 0 && !overwrite
      ? `there ${keys === 1 ? "is" : "are"} ${count(keys, "key")} at ${to} already: choose another path, or add --overwrite`
      : `${from} was changed by another client in the meantime, so nothing was done: try again`,
  );
}

async function entriesAt(client: Quorate, { from, to }: Relocation): Promise<Entry[]> {
  const entries: Entry[] = [];
  let bytes = 0;
  // Each key uses two of the transaction's compares and operations, and up to three more are needed overall.
  const entriesMax = Math.floor((TXN_OPS_MAX - 3) / 2);
  for await (const entry of client.walk(from)) {
    entries.push(entry);
    bytes += entry.value.byteLength + entry.path.length;
    if (entries.length <= entriesMax && bytes <= TXN_BYTES_MAX) continue;
    const { keys, bytes: held } = await client.stat(from);
    const [source, target] = [shellWord(from), shellWord(to)];
    const copy = `quorate export ${source} | quorate import --from ${source} --to ${target} --recipes ${target}`;
    throw new CommandFailure(
      exitCode.failed,
      `${from} holds ${count(keys, "key")} with ${count(held, "byte")}, which exceeds the limits of one transaction (${count(entriesMax, "key")}, ${TXN_BYTES_MAX} bytes): transfer smaller subtrees one at a time, or stop the applications that use the keys, and copy them with \`${copy}\``,
    );
  }
  if (entries.length === 0) throw notFound(from, "no such key");
  return entries;
}

interface Copy {
  readonly path: string;
  readonly value: Uint8Array;
  readonly lifetime: Lifetime;
}

/** Returns the copies to write, and records the keys that are left out. */
async function planCopies(
  client: Quorate,
  entries: readonly Entry[],
  relocation: Relocation,
  left: LeftAlone,
): Promise<Copy[]> {
  const copies: Copy[] = [];
  for (const entry of entries) {
    const path = relocated(entry.path, relocation);
    const lifetime = await lifetimeOfCopy(copyTarget(client), entry, transferRules, path);
    if (lifetime === undefined) left.add("lease", entry.path);
    else copies.push({ path, value: entry.value, lifetime });
  }
  return copies;
}

function newestOf(entries: readonly Entry[]): number {
  return Math.max(...entries.map(({ modRevision }) => modRevision));
}
