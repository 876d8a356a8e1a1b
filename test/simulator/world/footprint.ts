/** A timer, dial or connection of a process. */
export interface Handle {
  readonly description: string;
  /** Whether Node.js would keep the process running for it. */
  readonly keepsAlive: boolean;
}

/** One attempt to connect, in simulation time. */
export interface Dial {
  /** What the client was given or has learned, and the address that this resolved to. */
  readonly endpoint: string;
  readonly address: string;
  readonly knowsMembers: boolean;
  readonly atMs: number;
  /** When TCP reached whoever does the handshake. */
  connectedMs?: number;
  /** When the attempt succeeded or failed. */
  settledMs?: number;
  /** Whether the client ended the attempt. */
  isAbandoned?: boolean;
}

/** What a client has left open, and when it has dialled. */
export class Footprint {
  readonly handles = new Set<Handle>();
  /** Whether a node has listed the members. Until then, any endpoint may be a balancer. */
  knowsMembers = false;
  readonly dials: Dial[] = [];
  /** The number of streams that the client has started to open or resume a session. */
  sessionStreams = 0;

  /** Describes the open handles that `isSelected` accepts. */
  describe(isSelected: (handle: Handle) => boolean): string[] {
    return [...this.handles].filter(isSelected).map(({ description }) => description);
  }
}
