import { type Direction, type Disturbance, TcpProxy } from "#testing/network";
import type { Api } from "../apis/api.ts";

/** A link between two nodes, in the direction of the messages. */
export interface Link {
  /** Name of the sender. */
  readonly from: string;
  /** Name of the receiver. */
  readonly to: string;
}

/** The proxies in front of a client port. They are the same one unless the network has zones. */
interface ClientProxies {
  /** For clients in the node's zone. */
  readonly near: TcpProxy;
  /** For clients in other zones. */
  readonly far: TcpProxy;
}

/** Nodes are assigned to the zones in turn, so five nodes are spread as two, two and one. */
const ZONES = 3;

/** Returns the zone of a node, given the names of all nodes. */
export function zoneOf(name: string, names: readonly string[]): string {
  return `z${(names.indexOf(name) % ZONES) + 1}`;
}

/**
 * Every connection of a cluster, each through a proxy: one per directed pair of nodes, and others per node
 * and API for clients.
 */
export class Network {
  readonly #names: readonly string[];
  /** The proxy through which node `from` connects to node `to`, keyed by "from to". */
  readonly #peers: ReadonlyMap<string, TcpProxy>;
  /** The proxies for client connections, by node and API. */
  readonly #clients: ReadonlyMap<string, ReadonlyMap<Api, ClientProxies>>;

  private constructor(
    names: readonly string[],
    peers: ReadonlyMap<string, TcpProxy>,
    clients: ReadonlyMap<string, ReadonlyMap<Api, ClientProxies>>,
  ) {
    this.#names = names;
    this.#peers = peers;
    this.#clients = clients;
  }

  /**
   * Opens the proxies in front of the nodes' ports, by name. Traffic between zones takes `zoneRoundTripMs`
   * there and back, in addition to the latency of any fault.
   */
  static async open(
    peerPorts: ReadonlyMap<string, number>,
    clientPorts: ReadonlyMap<string, number>,
    etcdPorts: ReadonlyMap<string, number> = new Map(),
    zoneRoundTripMs = 0,
  ): Promise<Network> {
    const names = [...peerPorts.keys()];
    const peers = new Map<string, TcpProxy>();
    const clients = new Map<string, Map<Api, ClientProxies>>();
    const openFar = async (port: number): Promise<TcpProxy> => {
      const proxy = await TcpProxy.open(port);
      proxy.disturb({ latencyMs: () => zoneRoundTripMs / 2 });
      return proxy;
    };
    const openForClients = async (port: number): Promise<ClientProxies> => {
      const near = await TcpProxy.open(port);
      return { near, far: zoneRoundTripMs === 0 ? near : await openFar(port) };
    };
    for (const [to, port] of peerPorts) {
      for (const from of names) {
        if (from === to) continue;
        const isNear = zoneOf(from, names) === zoneOf(to, names);
        peers.set(`${from} ${to}`, await (isNear ? TcpProxy.open(port) : openFar(port)));
      }
    }
    for (const [name, port] of clientPorts)
      clients.set(name, new Map([["native", await openForClients(port)]]));
    for (const [name, port] of etcdPorts) clients.get(name)?.set("etcd", await openForClients(port));
    return new Network(names, peers, clients);
  }

  /** Every directed link between nodes. */
  get links(): Link[] {
    return this.#names.flatMap((from) => this.#names.filter((to) => to !== from).map((to) => ({ from, to })));
  }

  /** The address at which `from` dials `to`. */
  peerAddress(from: string, to: string): string {
    return this.#peer(from, to).address;
  }

  /**
   * Returns the node's address for a client in the zone of the node `beside`, or by default for a client in
   * another zone.
   */
  clientAddress(name: string, api: Api = "native", beside?: string): string {
    const proxies = this.#clients.get(name)?.get(api);
    if (proxies === undefined) throw new Error(`no node ${name} with the ${api} API`);
    const isNear = beside !== undefined && zoneOf(beside, this.#names) === zoneOf(name, this.#names);
    return (isNear ? proxies.near : proxies.far).address;
  }

  /**
   * Blocks all traffic from `from` to `to` until `unblock`, regardless of which side opened the connection.
   */
  block({ from, to }: Link): void {
    this.#peer(from, to).hold("outbound");
    this.#peer(to, from).hold("inbound");
  }

  /** Undoes one call of `block`. */
  unblock({ from, to }: Link): void {
    this.#peer(from, to).release("outbound");
    this.#peer(to, from).release("inbound");
  }

  /**
   * Blocks the given directions of the connections that `from` opens to `to`, including new ones, until
   * `unblockDialed`. Data is held back, not dropped. Connections that `to` opens keep working.
   */
  blockDialed({ from, to }: Link, directions: readonly Direction[]): void {
    for (const direction of directions) this.#peer(from, to).hold(direction);
  }

  /** Undoes one call of `blockDialed` for these directions. */
  unblockDialed({ from, to }: Link, directions: readonly Direction[]): void {
    for (const direction of directions) this.#peer(from, to).release(direction);
  }

  /** Resets the connections that `from` dialed to `to`. */
  sever({ from, to }: Link): void {
    this.#peer(from, to).sever();
  }

  /**
   * Applies a network fault to these nodes' peer links and, if `withClients` is set, to their client links.
   * Returns a function that removes it.
   */
  disturb(names: readonly string[], disturbance: Disturbance, withClients: boolean): () => void {
    const links = this.links.filter(({ from, to }) => names.includes(from) || names.includes(to));
    const proxies = [
      ...links.map(({ from, to }) => this.#peer(from, to)),
      ...(withClients ? names.flatMap((name) => this.#clientsOf(name)) : []),
    ];
    const ends = proxies.map((proxy) => proxy.disturb(disturbance));
    return () => {
      for (const end of ends) end();
    };
  }

  /** Cuts the node off from its clients, both ways, until `unblockClients`. */
  blockClients(name: string): void {
    for (const proxy of this.#clientsOf(name)) {
      proxy.hold("outbound");
      proxy.hold("inbound");
    }
  }

  /** Undoes one call of `blockClients`. */
  unblockClients(name: string): void {
    for (const proxy of this.#clientsOf(name)) {
      proxy.release("outbound");
      proxy.release("inbound");
    }
  }

  /** Resets the connections of the node's clients. */
  severClients(name: string): void {
    for (const proxy of this.#clientsOf(name)) proxy.sever();
  }

  /** Closes every proxy. */
  close(): void {
    const clients = [...this.#clients.keys()].flatMap((name) => this.#clientsOf(name));
    for (const proxy of [...this.#peers.values(), ...clients]) proxy.close();
  }

  #peer(from: string, to: string): TcpProxy {
    const proxy = this.#peers.get(`${from} ${to}`);
    if (proxy === undefined) throw new Error(`no link from ${from} to ${to}`);
    return proxy;
  }

  #clientsOf(name: string): TcpProxy[] {
    const proxies = this.#clients.get(name);
    if (proxies === undefined) throw new Error(`no node ${name}`);
    return [...new Set([...proxies.values()].flatMap(({ near, far }) => [near, far]))];
  }
}
