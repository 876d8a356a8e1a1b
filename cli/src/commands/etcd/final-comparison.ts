import type { Quorate } from "@quorate/sdk";
import type { CommandContext } from "../../command.js";
import { keyProgress } from "../../output/key-progress.js";
import { count } from "../../output/quantity.js";
import type { Comparison, Differing } from "./comparison.js";
import type { EtcdClient } from "./etcd-client.js";
import type { EtcdCopy } from "./etcd-copy.js";
import { rangeBelow } from "./key-range.js";

/** Comparisons made anew when etcd has compacted the revision that was compared. */
const COMPARISONS_MAX = 3;

/** Compares both sides as of the present revision of etcd, once all its changes are here. */
export async function compared(
  client: Quorate,
  etcd: EtcdClient,
  copy: EtcdCopy,
  path: string | undefined,
  { terminal }: Pick<CommandContext, "terminal">,
): Promise<Comparison> {
  const { compareWithEtcd } = await import("./comparison.js");
  for (let attempt = 1; ; attempt += 1) {
    const present = await etcd.revision(rangeBelow(path));
    await copy.follow(() => present);
    try {
      return await compareWithEtcd(client, etcd, path, copy.revision, keyProgress(terminal, "compared"));
    } catch (error) {
      if (attempt === COMPARISONS_MAX || !/revision has been compacted/.test(String(error))) throw error;
    }
  }
}

/** Names the first of these keys, and says how many there are. */
export function someOf({ count: all, examples }: Differing): string {
  return `${count(all, "key")} (${examples.join(", ")}${all > examples.length ? " …" : ""})`;
}
