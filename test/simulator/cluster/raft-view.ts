import { RaftCore } from "../../../server/src/raft/core.ts";
import type { LogEntry } from "../../../server/src/raft/index.ts";
import { before } from "../method-observer.ts";
import type { Membership, NodeView } from "../observation.ts";
import type { Process } from "../world/process.ts";
import { currentProcess } from "../world/world.ts";

const cores = new WeakMap<Process, RaftCore>();
/** Number of pre-vote rounds started by each Raft core. */
const campaigns = new WeakMap<RaftCore, number>();

// Every RaftCore resets its election timer on creation, which lets `coreOf` find the instance of each process.
before(RaftCore.prototype, "resetElectionTimer", (core) => cores.set(currentProcess(), core));
before(RaftCore.prototype, "becomePreCandidate", (core) =>
  campaigns.set(core, (campaigns.get(core) ?? 0) + 1),
);

/** Returns the Raft core of a server process, or undefined if it has not been created yet. */
export function coreOf(process: Process): RaftCore | undefined {
  return cores.get(process);
}

/** A live view of a node's Raft state, for the observer. */
export class RaftView implements NodeView {
  readonly name: string;
  readonly boot: number;
  readonly #core: RaftCore;
  #membership: Membership | undefined;
  #seen: RaftCore["membership"] | undefined;

  constructor(name: string, boot: number, core: RaftCore) {
    this.name = name;
    this.boot = boot;
    this.#core = core;
  }

  get id(): number {
    return this.#core.config.id;
  }

  get role() {
    return this.#core.role;
  }

  get term(): number {
    return this.#core.term;
  }

  get vote(): number {
    return this.#core.vote;
  }

  get leader(): number {
    return this.#core.leader;
  }

  /** How many pre-vote rounds this process has started. */
  get campaigns(): number {
    return campaigns.get(this.#core) ?? 0;
  }

  get commitIndex(): number {
    return this.#core.log.committed;
  }

  get appliedIndex(): number {
    return this.#core.log.applied;
  }

  get firstIndex(): number {
    return this.#core.log.start.index + 1;
  }

  get lastIndex(): number {
    return this.#core.log.lastIndex;
  }

  termAt(index: number): number | undefined {
    return this.#core.log.term(index);
  }

  configuration(): Membership {
    const { membership } = this.#core;
    if (this.#membership === undefined || this.#seen !== membership) {
      this.#seen = membership;
      const learners = membership.configuration.members.filter(({ role }) => role === "learner");
      this.#membership = { voters: membership.voters, learners: learners.map(({ id }) => id) };
    }
    return this.#membership;
  }

  get configurationIndex(): number {
    return this.#core.configurationIndex;
  }

  get configurationHeld(): boolean {
    const { configurationIndex } = this;
    if (configurationIndex < this.firstIndex) return true;
    return configurationIndex <= this.lastIndex && this.entryAt(configurationIndex)?.kind === "configuration";
  }

  /** Returns the log entry at `index`. */
  entryAt(index: number): LogEntry | undefined {
    return this.#core.log.entries(index, index, 1)[0];
  }
}
