import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { eventually } from "../../../eventually.ts";
import { freePorts } from "../../../free-ports.ts";
import { TestProcess } from "../../../test-process.ts";
import { EtcdProcess } from "../../etcd-process.ts";
import { must } from "../checks.ts";
import { keys } from "./contents.ts";

const run = promisify(execFile);

/** Timeout for the copy into etcd. */
const COPY_MS_MAX = 1_800_000;

/** A new single-node etcd cluster. */
export interface ReturnedEtcd extends AsyncDisposable {
  readonly endpoint: string;
}

/**
 * Follows "The way back" in docs/replacing-etcd.md: starts an empty etcd whose revision is above `revision`,
 * and copies all keys into it from the etcd endpoint `from`.
 */
export async function returnToEtcd(dir: string, from: string, revision: number): Promise<ReturnedEtcd> {
  const snapshot = join(dir, "empty.db");
  {
    await using empty = await EtcdProcess.start();
    await run("etcdctl", ["--endpoints", empty.endpoint, "snapshot", "save", snapshot]);
  }
  const [client = 0, peer = 0] = await freePorts(2);
  const [endpoint, peerUrl] = [`127.0.0.1:${client}`, `http://127.0.0.1:${peer}`];
  const member = [
    ...["--name=back", `--data-dir=${join(dir, "back")}`],
    ...[`--initial-cluster=back=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`],
  ];
  await run("etcdutl", [
    "snapshot",
    "restore",
    snapshot,
    `--bump-revision=${revision}`,
    "--mark-compacted",
    ...member,
  ]);
  const urls = [`--listen-client-urls=http://${endpoint}`, `--advertise-client-urls=http://${endpoint}`];
  const etcd = new TestProcess(["etcd", ...member, ...urls, `--listen-peer-urls=${peerUrl}`], {
    logFile: join(dir, "back.log"),
  });
  try {
    const isUp = async (): Promise<boolean> =>
      (await fetch(`http://${endpoint}/health`).catch(() => undefined))?.ok === true;
    await eventually(isUp, "the new etcd");
    await using copy = new TestProcess(["etcdctl", "--endpoints", from, "make-mirror", endpoint], {
      logFile: join(dir, "mirror.log"),
    });
    const isComplete = async (): Promise<boolean> => {
      must(copy.isRunning, `make-mirror has ended: ${copy.output}`);
      return (await keys(endpoint)).size === (await keys(from)).size;
    };
    await eventually(isComplete, "the copy into etcd", COPY_MS_MAX);
  } catch (error) {
    await etcd.kill();
    throw error;
  }
  return { endpoint, [Symbol.asyncDispose]: () => etcd.kill() };
}
