import type { Quorate } from "#sdk";
import type { CommandContext } from "../../command.ts";
import { keyProgress } from "../../output/progress.ts";
import { count } from "../../output/quantity.ts";
import { type Comparison, type ComparisonScope, compareWithEtcd, EXAMPLES_MAX } from "./comparison.ts";
import type { EtcdClient } from "./etcd-client.ts";
import type { EtcdCopy } from "./etcd-copy.ts";
import { rangeBelow } from "./key-range.ts";

/**
 * The maximum number of comparison attempts. A comparison is retried if etcd compacts the compared revision
 * or delivers an event late.
 */
const COMPARISONS_MAX = 3;

/** Compares both stores at etcd's current revision, once all changes up to it have been copied. */
export async function compareStores(
  client: Quorate,
  etcd: EtcdClient,
  copy: EtcdCopy,
  { path, isPreserved }: Omit<ComparisonScope, "revision">,
  { terminal }: Pick<CommandContext, "terminal">,
): Promise<Comparison> {
  for (let attempt = 1; ; attempt += 1) {
    const present = await etcd.revision(rangeBelow(path));
    await copy.follow(() => present);
    try {
      const { revision } = copy;
      const scope = { path, revision, isPreserved };
      const comparison = await compareWithEtcd(client, etcd, scope, keyProgress(terminal, "compared"));
      const isLate = copy.pending !== undefined && copy.pending.revision <= revision;
      if (!isLate || attempt === COMPARISONS_MAX) return comparison;
    } catch (error) {
      if (attempt === COMPARISONS_MAX || !/revision has been compacted/.test(String(error))) throw error;
    }
  }
}

/** Lists the first few items, and the total count. */
export function someOf(
  { count: all, examples }: Readonly<{ count: number; examples: readonly string[] }>,
  noun = "key",
): string {
  const shown = examples.slice(0, EXAMPLES_MAX);
  return `${count(all, noun)} (${shown.join(", ")}${all > shown.length ? " …" : ""})`;
}
