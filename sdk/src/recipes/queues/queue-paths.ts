/** The greatest priority. */
export const PRIORITY_MAX = 9;

const ready = "ready";
const messagePattern = /^(?:ready-([0-9])|later-([0-9]{16})-([0-9])-([0-9]+))\/[0-9]{16}$/;

/** What the path of a message says about it. */
export interface Place {
  readonly path: string;
  readonly priority: number;
  /** When it may be delivered, in milliseconds since 1970 by the clocks of the servers. */
  readonly dueMs: number;
  /** How often it was delivered before it came to this place. */
  readonly deliveries: number;
}

/** The paths of a message queue's keys. */
export class QueuePaths {
  readonly root: string;

  constructor(root: string) {
    this.root = root;
  }

  /** Every message is below it, and a message's claim is below the message. */
  get messages(): string {
    return `${this.root}/messages`;
  }

  get dead(): string {
    return `${this.root}/dead`;
  }

  /** Sorts after all `later` lanes, and before all `ready` ones. */
  get ready(): string {
    return `${this.messages}/${ready}`;
  }

  /** For sequential puts of messages to be delivered at once: the greatest priority comes first. */
  readyLane(priority: number): string {
    return `${this.ready}-${PRIORITY_MAX - priority}`;
  }

  /** The same for messages that wait: the earliest comes first. */
  laterLane({ dueMs, priority, deliveries }: Omit<Place, "path">): string {
    return `${this.messages}/later-${String(Math.ceil(dueMs)).padStart(16, "0")}-${priority}-${deliveries}`;
  }

  /** Path of the dead letter that a message becomes. */
  deadLetter(path: string): string {
    return `${this.dead}/${path.slice(this.messages.length + 1).replace("/", "-")}`;
  }

  /** Whether a dead letter is at that path; its reason is below it. */
  isDeadLetter(path: string): boolean {
    return path.startsWith(`${this.dead}/`) && !path.includes("/", this.dead.length + 1);
  }

  /** The priority that a dead letter had as a message; 0 if its name does not say. */
  priorityOfDead(path: string): number {
    const name = path.slice(this.dead.length + 1).replace(/-(?=[0-9]{16}$)/, "/");
    return this.place(`${this.messages}/${name}`)?.priority ?? 0;
  }

  /** The message at a path; undefined if there can be none. */
  place(path: string): Place | undefined {
    const match = messagePattern.exec(path.slice(this.messages.length + 1));
    if (match === null) return undefined;
    const [, behind, dueMs = "0", priority = "0", deliveries = "0"] = match;
    return {
      path,
      priority: behind === undefined ? Number(priority) : PRIORITY_MAX - Number(behind),
      dueMs: Number(dueMs),
      deliveries: Number(deliveries),
    };
  }
}

/** The lock of a message: its only entry is on the receiver's session. */
export function claimOf(message: string): string {
  return `${message}/claim`;
}

/** A key whose version says how often the message was delivered from its place. */
export function deliveriesOf(message: string): string {
  return `${message}/deliveries`;
}

/** The message that a claim belongs to; undefined for any other key. */
export function claimed(path: string): string | undefined {
  return /^(.*)\/claim\/[0-9]{16}$/.exec(path)?.[1];
}
