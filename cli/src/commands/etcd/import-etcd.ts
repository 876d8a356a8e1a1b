import { wholeNumber } from "../../arguments/whole-number.js";
import { withClient } from "../../client/client.js";
import { type CommandContext, defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { keyProgress } from "../../output/key-progress.js";
import { count } from "../../output/quantity.js";
import { untilInterrupted } from "../../signals/interruption.js";
import type { Comparison } from "./comparison.js";
import type { EtcdCopy } from "./etcd-copy.js";
import { bothSides, etcdOptions, raiseByOption } from "./etcd-options.js";
import { compared, someOf } from "./final-comparison.js";
import { directoryOf, rangeBelow } from "./key-range.js";
import { checkEmpty, checkOther } from "./target-checks.js";

/** `quorate import etcd`: moves a live cluster of etcd. */
export const importEtcd = defineCommand({
  name: "import etcd",
  summary: "Copy a live etcd, follow its changes until you cut over, and compare",
  details:
    "To cut over, stop the programs that write to etcd, press Ctrl-C, wait for the comparison, and start them on this cluster. Keys on leases get leases of the same TTL: programs have that long to come back with their own. Users and roles stay behind, since etcd tells nobody their passwords. Without --from, --endpoints names etcd's nodes, and this cluster is your usual one.",
  positionals: {
    path: { describe: "Only the keys below it", completes: "key" },
  },
  options: {
    ...etcdOptions,
    untilCaughtUp: { type: "boolean", describe: "End as soon as everything is here" },
    force: {
      type: "boolean",
      describe: "Also write over keys that are here",
    },
    raiseBy: raiseByOption,
  },
  examples: [
    ["quorate import etcd --from http://10.0.0.1:2379 --endpoints 10.0.0.4:7400", "Move a cluster of etcd"],
    ["quorate import etcd /app --until-caught-up", "Copy a subtree of the etcd on this machine, once"],
  ],
  async run({ path: below, untilCaughtUp, force, raiseBy, ...given }, context) {
    const path = directoryOf(below);
    const raisedBy = wholeNumber("raise-by", raiseBy, 0) ?? 0;
    const { access, to } = await bothSides(given, context);
    const [{ EtcdClient }, { EtcdCopy }, { op }] = await Promise.all([
      import("./etcd-client.js"),
      import("./etcd-copy.js"),
      import("@quorate/sdk"),
    ]);
    await withClient(to, { session: "lasting" }, async (client) => {
      using etcd = new EtcdClient(access, to.options.timeoutMs);
      const range = rangeBelow(path);
      const revision = await etcd.revision(range);
      await checkOther(client, etcd);
      if (!force) await checkEmpty(client, path);
      if (raisedBy > 0) await client.raiseRevision(revision + raisedBy);
      using copy = new EtcdCopy(client, etcd, range, op);
      await copy.all(keyProgress(to.terminal, "copied"));
      const present = await etcd.revision(range);
      await copy.follow(() => present);
      if (!untilCaughtUp) {
        to.terminal.error(
          `quorate: ${count(copy.keys, "key")} copied, and all changes up to revision ${copy.revision}. Following: to cut over, stop the programs that write to etcd, then press Ctrl-C`,
        );
        await untilInterrupted(to.terminal, (signal) => copy.follow(() => Number.POSITIVE_INFINITY, signal));
      }
      report(await compared(client, etcd, copy, path, to), copy, to);
    });
  },
});

function report({ same, different, surplus }: Comparison, copy: EtcdCopy, context: CommandContext): void {
  const { keys, changes, leases, revision } = copy;
  if (different.count > 0) {
    throw new CommandFailure(
      exitCode.failed,
      `import etcd: not as in etcd at revision ${revision}: ${someOf(different)}. Does anything else write here? Begin again with --force`,
    );
  }
  if (surplus.count > 0) context.terminal.error(`quorate: only here, and not in etcd: ${someOf(surplus)}`);
  context.output.document(
    { keys: same, copied: keys, changes, leases, surplus: surplus.count, revision },
    () => {
      const followed = changes === 0 ? "" : `, after following ${count(changes, "change")}`;
      return `${count(same, "key")} here as in etcd at revision ${revision}${followed}\n`;
    },
  );
}
