/** The ports of a node on this machine. */
export interface NodePorts {
  readonly client: number;
  readonly peer: number;
  readonly http: number;
  /** Used only if the node serves the etcd API. */
  readonly etcd: number;
}

/** The number of fields of {@link NodePorts}. */
export const PORTS_PER_NODE = 4;

/** Returns the ports of node `index`, from a list with {@link PORTS_PER_NODE} free ports for each node. */
export function assignPorts(free: readonly number[], index = 0): NodePorts {
  const [client = 0, peer = 0, http = 0, etcd = 0] = free.slice(index * PORTS_PER_NODE);
  return { client, peer, http, etcd };
}

/** Returns the flags with which a server listens at these ports of the loopback address. */
export function listenFlags({ client, peer, http, etcd }: NodePorts, servesEtcd = false): string[] {
  return [
    ...["--client-listen", `127.0.0.1:${client}`],
    ...["--peer-listen", `127.0.0.1:${peer}`],
    ...["--http-listen", `127.0.0.1:${http}`],
    ...(servesEtcd ? ["--etcd-listen", `127.0.0.1:${etcd}`] : []),
  ];
}
