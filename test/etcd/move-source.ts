import { LocalCluster } from "../cluster/local-cluster.ts";
import { EtcdProcess, etcdVersion } from "./etcd-process.ts";

/** The source of a migration test: etcd or, if it is not installed, a Quorate cluster serving etcd's API. */
export interface Source extends AsyncDisposable {
  readonly endpoint: string;
}

/** Starts the import source: etcd if installed, else Quorate. `bytesMax` sets its size limit. */
export async function startSource(bytesMax = 1_572_864): Promise<Source> {
  if (etcdVersion() !== undefined) {
    // Even a single node waits for an election when it starts.
    const timing = { "heartbeat-interval": "10", "election-timeout": "100" };
    return await EtcdProcess.start({ "max-request-bytes": `${bytesMax}`, ...timing });
  }
  const old = await LocalCluster.start({ nodes: 1, etcd: true, flags: [`--value-bytes-max=${bytesMax}`] });
  return { endpoint: old.etcdEndpoint(0), [Symbol.asyncDispose]: () => old[Symbol.asyncDispose]() };
}
