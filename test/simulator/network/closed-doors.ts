// Replaces the web console and etcd's API: their ports are closed in a simulation, whose clients speak
// Quorate's own protocol.

export class Console {
  constructor() {
    throw new Error("a simulated node has no web console");
  }
}

export function createEtcdApi(): never {
  throw new Error("a simulated node does not serve clients of etcd");
}
