import type { op, Quorate } from "@quorate/sdk";
import { withClient } from "../../client/client.js";
import { type CommandContext, defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { hasCode } from "../../errors/has-code.js";
import { keyProgress } from "../../output/key-progress.js";
import { count } from "../../output/quantity.js";
import { untilInterrupted } from "../../signals/until-interrupted.js";
import { nameOfBytes } from "../keys/foreign-names.js";
import type { EtcdClient } from "./etcd-client.js";
import { bothSides, etcdOptions } from "./etcd-options.js";
import { someOf } from "./final-comparison.js";
import { directoryOf, rangeBelow, single } from "./key-range.js";
import { placeKey, placeOf } from "./mirror-side.js";
import type { Direction } from "./mirroring.js";
import { checkEmpty, checkOther } from "./target-checks.js";

/** `quorate mirror`: keeps etcd and this cluster the same, whichever of them programs use. */
export const mirror = defineCommand({
  name: "mirror",
  summary: "Keep etcd and this cluster the same, for a trial",
  details:
    "Copies everything from etcd, then each change from either side to the other, until you press Ctrl-C. Started again, it goes on where it was; run one at a time. Of two changes of a key that cross each other, the one that the mirror reads first wins on both sides. Keys on leases are copied without them, and go when the originals go. Locks are safe only among programs on the same side. Delete the key `quorate-mirror` on both sides after the trial.",
  positionals: {
    path: { describe: "Only the keys below it", completes: "key" },
  },
  options: {
    ...etcdOptions,
    force: {
      type: "boolean",
      describe: "Begin anew, and write over keys that are here; those that are only here stay only here",
    },
  },
  examples: [
    ["quorate mirror --from http://10.0.0.1:2379 --endpoints 10.0.0.4:7400", "Everything, both ways"],
  ],
  async run({ path: below, force, ...given }, context) {
    const path = directoryOf(below);
    const { access, to } = await bothSides(given, context);
    const [{ EtcdClient }, { op: operations }] = await Promise.all([
      import("./etcd-client.js"),
      import("@quorate/sdk"),
    ]);
    await withClient(to, { session: "lasting" }, async (client) => {
      using etcd = new EtcdClient(access, to.options.timeoutMs);
      const start = await startOf({ client, etcd, path, force, operations }, to);
      const [toStore, toEtcd] = await run({ client, etcd, path, operations, ...start }, to);
      context.output.document(
        { toEtcd, toCluster: toStore },
        () => `${count(toStore, "change")} came from etcd, and ${toEtcd} went there\n`,
      );
    });
  },
});

interface Mirrored {
  readonly client: Quorate;
  readonly etcd: EtcdClient;
  readonly path: string | undefined;
  readonly operations: typeof op;
}

/** The revisions from which the changes of each side are due. */
interface Start {
  readonly etcdFrom: number;
  readonly storeFrom: number;
}

/** Where an earlier mirror stopped or, once everything was copied, the present revisions. */
async function startOf(
  { client, etcd, path, force, operations }: Mirrored & { readonly force: boolean },
  { terminal }: CommandContext,
): Promise<Start> {
  const key = placeKey(path);
  await etcd.revision(rangeBelow(path));
  await checkOther(client, etcd);
  if (!force) {
    const ofEtcd = placeOf((await client.get(nameOfBytes(key)))?.value);
    const ofStore = placeOf(await etcd.valueOf(single(key)));
    if (ofEtcd?.of === etcd.clusterId && ofStore !== undefined && ofStore.of === client.historyId) {
      terminal.error("quorate: going on where the mirror was");
      return { etcdFrom: ofEtcd.revision + 1, storeFrom: ofStore.revision + 1 };
    }
    await checkEmpty(client, path);
  }
  const { EtcdCopy } = await import("./etcd-copy.js");
  // Leases stay where programs keep them alive.
  using copy = new EtcdCopy(client, etcd, rangeBelow(path), operations, false);
  await copy.all(keyProgress(terminal, "copied"));
  const present = await etcd.revision(rangeBelow(path));
  await copy.follow(() => present);
  terminal.error(`quorate: ${count(copy.keys, "key")} copied`);
  const { revision } = await client.list("/", { limit: 1, keysOnly: true });
  if (force) {
    // They may be new here or deleted there: only their owner knows.
    const { compareWithEtcd } = await import("./comparison.js");
    const { surplus } = await compareWithEtcd(
      client,
      etcd,
      path,
      copy.revision,
      keyProgress(terminal, "compared"),
    );
    if (surplus.count > 0) {
      terminal.error(
        `quorate: only here, and not in etcd: ${someOf(surplus)}. Put them again to have them mirrored, or delete them`,
      );
    }
  }
  return { etcdFrom: copy.revision + 1, storeFrom: revision + 1 };
}

/** Mirrors until a signal comes. Returns how many changes went to this cluster, and to etcd. */
async function run(
  { client, etcd, path, operations, etcdFrom, storeFrom }: Mirrored & Start,
  { terminal }: CommandContext,
): Promise<readonly [toStore: number, toEtcd: number]> {
  const [{ EtcdSide }, { StoreSide }, { mirrorBothWays }] = await Promise.all([
    import("./etcd-side.js"),
    import("./store-side.js"),
    import("./mirroring.js"),
  ]);
  const key = placeKey(path);
  try {
    using ofEtcd = new EtcdSide(etcd, rangeBelow(path), key, etcdFrom);
    await using ofStore = await StoreSide.open(client, operations, { path, placeKey: key, from: storeFrom });
    const toStore: Direction = { from: ofEtcd, of: etcd.clusterId, to: ofStore, copied: 0 };
    const toEtcd: Direction = { from: ofStore, of: client.historyId ?? "", to: ofEtcd, copied: 0 };
    const told = keyProgress(terminal, "mirrored changes of");
    await untilInterrupted(terminal, (signal) => {
      terminal.error("quorate: mirroring both ways until you press Ctrl-C");
      return mirrorBothWays([toStore, toEtcd], () => told(toStore.copied + toEtcd.copied), signal);
    });
    return [toStore.copied, toEtcd.copied];
  } catch (error) {
    if (!hasCode(error, "COMPACTED")) throw error;
    const message =
      "the mirror was away for longer than history is kept; --force begins anew, with the keys of etcd";
    throw new CommandFailure(exitCode.failed, message, { cause: error });
  }
}
