import type { op, Quorate } from "#sdk";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { type CommandContext, defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { keyProgress } from "../../output/progress.ts";
import { count } from "../../output/quantity.ts";
import { untilInterrupted } from "../../signals/interruption.ts";
import { nameOfBytes } from "../keys/foreign-names.ts";
import { CopyLease } from "./copy-lease.ts";
import type { EtcdClient } from "./etcd-client.ts";
import { bothSides, etcdOptions, onlyEtcdHasCertificates, raiseByOption } from "./etcd-options.ts";
import { directoryOf, rangeBelow, single } from "./key-range.ts";
import { clusterLeases, etcdLeases } from "./lease-stores.ts";
import { type MirrorKeys, mirrorKeys, placeOf } from "./mirror-side.ts";
import type { Direction } from "./mirroring.ts";
import { withRetry } from "./retry.ts";
import { type CopyLeases, RewritingTarget } from "./rewriting-target.ts";
import { checkEmpty, checkOther, checkProtected } from "./target-checks.ts";

/** `quorate mirror`: synchronizes etcd and this cluster in both directions. */
export const mirror = defineCommand({
  name: "mirror",
  summary: "Synchronize etcd and this cluster in both directions, for a trial",
  details:
    "Copies all keys from etcd, then copies each change on either side to the other, until you press Ctrl-C. After a restart, the mirror resumes where it stopped. Run only one mirror at a time. If both sides change a key concurrently, the change that the mirror reads first wins on both sides. The copy of a leased key is deleted with its original, and whenever the mirror is not running. Locks exclude only clients of the same side. Delete the key `quorate-mirror` on both sides after the trial.",
  positionals: {
    path: { describe: "Mirror only the keys below this directory", completes: "key" },
  },
  options: {
    ...etcdOptions,
    force: {
      type: "boolean",
      describe:
        "Start over and overwrite existing keys; keys that only this cluster has are not copied to etcd",
    },
    raiseBy: raiseByOption,
  },
  examples: [["quorate mirror --from http://10.0.0.1:2379 --endpoints 10.0.0.4:7400", "Mirror all keys"]],
  async run({ path: below, force, raiseBy, ...given }, context) {
    const path = directoryOf(below);
    const raisedBy = wholeNumber("raise-by", raiseBy, 0) ?? 0;
    const { access, to } = await bothSides(given, context);
    const [{ EtcdClient }, { op: operations }] = await Promise.all([
      import("./etcd-client.ts"),
      import("#sdk"),
    ]);
    await withClient(to, { session: "lasting", uploads: true }, async (client) => {
      using etcd = new EtcdClient(access, to.options.timeoutMs);
      const keys = mirrorKeys(path);
      await using lease = new CopyLease(clusterLeases(client, keys.marker));
      const mirrored = { client, etcd, path, keys, lease, operations };
      const start = await startOf(
        {
          ...mirrored,
          force,
          raisedBy,
          onlyEtcdHasCertificates: await onlyEtcdHasCertificates({ access, to }),
        },
        to,
      );
      const [toStore, toEtcd] = await run({ ...mirrored, ...start }, to);
      context.output.document(
        { toEtcd, toCluster: toStore },
        () => `${count(toStore, "change")} copied from etcd, and ${toEtcd} to etcd\n`,
      );
    });
  },
});

interface Mirrored {
  readonly client: Quorate;
  readonly etcd: EtcdClient;
  readonly path: string | undefined;
  readonly keys: MirrorKeys;
  /** The mirror's lease in this cluster. */
  readonly lease: CopyLease;
  readonly operations: typeof op;
}

/** The revision of each side at which mirroring starts. */
interface Start {
  readonly etcdFrom: number;
  readonly storeFrom: number;
}

/**
 * Returns the checkpoints of an earlier run. Without any, makes the initial copy and returns the current
 * revisions.
 */
async function startOf(
  mirrored: Mirrored & {
    readonly force: boolean;
    readonly raisedBy: number;
    readonly onlyEtcdHasCertificates: boolean;
  },
  { terminal }: CommandContext,
): Promise<Start> {
  const { client, etcd, path, keys, force, raisedBy, operations } = mirrored;
  const first = await etcd.revision(rangeBelow(path));
  await checkOther(client, etcd);
  await checkProtected(client, etcd, mirrored.onlyEtcdHasCertificates);
  if (!force) {
    const etcdCheckpoint = placeOf((await client.get(nameOfBytes(keys.checkpoint)))?.value);
    const storeCheckpoint = placeOf((await etcd.entryOf(single(keys.checkpoint)))?.value);
    if (
      etcdCheckpoint?.of === etcd.clusterId &&
      storeCheckpoint !== undefined &&
      storeCheckpoint.of === client.historyId
    ) {
      terminal.error("quorate: resuming where the mirror stopped");
      return { etcdFrom: etcdCheckpoint.revision + 1, storeFrom: storeCheckpoint.revision + 1 };
    }
    await checkEmpty(client, path);
  }
  if (raisedBy > 0) {
    await client.raiseRevision(first + raisedBy).catch((error: unknown) => {
      if (!hasCode(error, "PERMISSION_DENIED")) throw error;
      terminal.error(
        "quorate: only an administrator can raise the revision: fencing tokens in this cluster may be lower than those of etcd",
      );
    });
  }
  const { EtcdCopy } = await import("./etcd-copy.ts");
  using copy = new EtcdCopy(
    etcd,
    rangeBelow(path),
    new RewritingTarget(client, operations, onOneLease(mirrored)),
  );
  await copy.all(keyProgress(terminal, "copied"));
  const present = await etcd.revision(rangeBelow(path));
  await copy.follow(() => present);
  terminal.error(`quorate: ${count(copy.keys, "key")} copied`);
  const { revision } = await client.list("/", { limit: 1, keysOnly: true });
  if (force) {
    // Keys that exist only in this cluster may have been created here or deleted in etcd; only the user can
    // decide.
    const [{ compareWithEtcd }, { someOf }] = await Promise.all([
      import("./comparison.ts"),
      import("./final-comparison.ts"),
    ]);
    const scope = { path, revision: copy.revision, isPreserved: false };
    const { surplus } = await compareWithEtcd(client, etcd, scope, keyProgress(terminal, "compared"));
    if (surplus.count > 0) {
      terminal.error(
        `quorate: in this cluster but not in etcd: ${someOf(surplus)}. Write them again to mirror them, or delete them`,
      );
    }
  }
  return { etcdFrom: copy.revision + 1, storeFrom: revision + 1 };
}

/** Attaches all leased keys of the initial copy to the mirror's lease. */
function onOneLease({ client, keys, lease }: Mirrored): CopyLeases {
  let marked: Promise<number> | undefined;
  const mark = async (): Promise<number> => {
    let id = 0;
    await lease.use(true, async (granted) => {
      id = Number(granted);
      await withRetry(() => client.put(nameOfBytes(keys.marker), "", { lease: id }));
    });
    return id;
  };
  return {
    async substituteFor() {
      marked ??= mark();
      return await marked;
    },
    written: () => Promise.resolve(),
  };
}

/**
 * Mirrors until interrupted by a signal. Returns the number of changes copied to this cluster and to etcd.
 */
async function run(
  { client, etcd, path, keys, lease, operations, etcdFrom, storeFrom }: Mirrored & Start,
  { terminal }: CommandContext,
): Promise<readonly [toStore: number, toEtcd: number]> {
  const [{ EtcdSide }, { StoreSide }, { mirrorBothWays }] = await Promise.all([
    import("./etcd-side.ts"),
    import("./store-side.ts"),
    import("./mirroring.ts"),
  ]);
  try {
    await using etcdLease = new CopyLease(etcdLeases(etcd, keys.marker));
    using etcdSide = new EtcdSide(etcd, rangeBelow(path), keys, etcdLease, etcdFrom);
    await using storeSide = await StoreSide.open(client, operations, { path, keys, lease, from: storeFrom });
    const toStore: Direction = {
      from: etcdSide,
      sourceId: etcd.clusterId,
      to: storeSide,
      revision: etcdFrom - 1,
      copied: 0,
    };
    const toEtcd: Direction = {
      from: storeSide,
      sourceId: client.historyId ?? "",
      to: etcdSide,
      revision: storeFrom - 1,
      copied: 0,
    };
    const onProgress = keyProgress(terminal, "mirrored changes of");
    await untilInterrupted(terminal, (signal) => {
      terminal.error("quorate: mirroring both ways until you press Ctrl-C");
      return mirrorBothWays(
        [toStore, toEtcd],
        keys,
        () => onProgress(toStore.copied + toEtcd.copied),
        signal,
      );
    });
    return [toStore.copied, toEtcd.copied];
  } catch (error) {
    if (!hasCode(error, "COMPACTED")) throw error;
    const message =
      "cannot resume the mirror: the revision at which it stopped has been compacted; --force starts over from etcd's keys";
    throw new CommandFailure(exitCode.failed, message, { cause: error });
  }
}
