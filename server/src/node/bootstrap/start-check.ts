import { type StartConflict, type StartLineage, startText } from "../../transport/start-lineage.ts";

/** The dependencies of `StartCheck`. */
export interface StartCheckParts {
  /** Whether a process of the member has a stream open to this node. */
  readonly isCalling: (id: number) => boolean;
  /** Resolves to the start of the process at the member's address; undefined if none responds. */
  readonly startAt: (id: number) => Promise<string | undefined>;
}

/** A call to a member's address, made because of a caller with a new start. */
interface Probe {
  readonly caller: string;
  isPending: boolean;
  /** The start that was found there. */
  found?: string | undefined;
}

/**
 * Decides whether a member's new process may replace the recorded one. A copy of a running node's directory
 * looks like that node's next start, and differs only in that the node is still running.
 *
 * Invariant: a process that is connected to this node is not replaced by one at another address. A process
 * that exits closes its streams, so an ordinary restart does not wait. After a power failure the streams stay
 * open until their pings time out, so this node calls the member's address to see which process is there.
 */
export class StartCheck {
  readonly #parts: StartCheckParts;
  /** At most one for each member that has a recorded start. */
  readonly #probes = new Map<number, Probe>();

  constructor(parts: StartCheckParts) {
    this.#parts = parts;
  }

  /** `caller` must descend from `known`, the member's recorded start. */
  judge(id: number, caller: StartLineage, known: StartLineage): StartConflict {
    const text = startText(caller);
    const probe = this.#probes.get(id);
    const found = probe?.caller === text ? probe.found : undefined;
    // The recorded process responded after the caller had started, so the two have different directories.
    if (found === startText(known)) return known;
    if (found === text || !this.#parts.isCalling(id)) {
      this.#probes.delete(id);
      return undefined;
    }
    if (probe?.isPending !== true) void this.#probe(id, text);
    return "undecided";
  }

  async #probe(id: number, caller: string): Promise<void> {
    const probe: Probe = { caller, isPending: true };
    this.#probes.set(id, probe);
    probe.found = await this.#parts.startAt(id);
    probe.isPending = false;
  }
}
