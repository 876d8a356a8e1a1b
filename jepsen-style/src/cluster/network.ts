import { type Direction, type Disturbance, TcpProxy } from "@quorate/testing/network";
import type { Api } from "../apis/api.js";

/** A link between two nodes, in the direction of the messages. */
export interface Link {
  /** Name of the sender. */
  readonly from: string;
  /** Name of the receiver. */
  readonly to: string;
}

/**
 * Every connection of a cluster, each through a proxy of its own: one per directed pair of nodes, one per
 * node and API for clients.
 */
export class Network {
  readonly #names: readonly string[];
  /** The proxy through which node `from` connects to node `to`, keyed by "from to". */
  readonly #peers: ReadonlyMap<string, TcpProxy>;
  /** The proxies for client connections, by node and API. */
  readonly #clients: ReadonlyMap<string, ReadonlyMap<Api, TcpProxy>>;

  private constructor(
    names: readonly string[],
    peers: ReadonlyMap<string, TcpProxy>,
    clients: ReadonlyMap<string, ReadonlyMap<Api, TcpProxy>>,
  ) {
    this.#names = names;
    this.#peers = peers;
    this.#clients = clients;
  }

  /** Opens the proxies in front of the nodes' ports, by name. */
  static async open(
    peerPorts: ReadonlyMap<string, number>,
    clientPorts: ReadonlyMap<string, number>,
    etcdPorts: ReadonlyMap<string, number> = new Map(),
  ): Promise<Network> {
    const names = [...peerPorts.keys()];
    const peers = new Map<string, TcpProxy>();
    const clients = new Map<string, Map<Api, TcpProxy>>();
    for (const [to, port] of peerPorts) {
      for (const from of names) {
        if (from !== to) peers.set(`${from} ${to}`, await TcpProxy.open(port));
      }
    }
    for (const [name, port] of clientPorts)
      clients.set(name, new Map([["native", await TcpProxy.open(port)]]));
    for (const [name, port] of etcdPorts) clients.get(name)?.set("etcd", await TcpProxy.open(port));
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

  /** Returns the address that clients use to connect to the node. */
  clientAddress(name: string, api: Api = "native"): string {
    const proxy = this.#clients.get(name)?.get(api);
    if (proxy === undefined) throw new Error(`no node ${name} with the ${api} API`);
    return proxy.address;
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
    return [...proxies.values()];
  }
}
