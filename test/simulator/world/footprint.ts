/** A timer, dial or connection of a process. */
export interface Handle {
  readonly description: string;
  /** Whether Node.js would keep the process running for it. */
  readonly keepsAlive: boolean;
}

/** What a client has left open, and when it has dialled. */
export class Footprint {
  readonly handles = new Set<Handle>();
  /** The simulation times of its dials. */
  readonly dialsMs: number[] = [];

  /** Describes the open handles that `isSelected` accepts. */
  describe(isSelected: (handle: Handle) => boolean): string[] {
    return [...this.handles].filter(isSelected).map(({ description }) => description);
  }
}
