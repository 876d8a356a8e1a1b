// The key layout of a message queue: QUEUE/messages/LANE/SEQUENCE, and QUEUE/dead/NAME for dead letters.
import { parseSequentialPath } from "./lock-queues.ts";

/** The children of a queue's key. */
export const queueDirectories = { messages: "messages", dead: "dead" } as const;

/** The highest priority. */
export const PRIORITY_MAX = 9;

const ready = "ready";
const lanePattern = /^(?:ready-([0-9])|later-([0-9]{16})-([0-9])-(0*)([0-9]+))$/;

/** A lane is a directory of messages that share these properties, which are encoded in its name. */
export interface Lane {
  readonly priority: number;
  /** The earliest delivery time, in Unix milliseconds on the servers' clocks. */
  readonly dueMs: number;
  /** How many times each message was delivered before it was moved to this directory. */
  readonly deliveries: number;
  /** How many of those deliveries do not count against the limit, because a shutdown interrupted them. */
  readonly interruptions: number;
}

/** The path of a message, and its lane. */
export interface MessageLocation extends Lane {
  readonly path: string;
}

/** Parses the name of a lane; undefined for any other name. */
export function parseLane(name: string): Lane | undefined {
  const match = lanePattern.exec(name);
  if (match === null) return undefined;
  const [, rank, dueMs = "0", priority = "0", zeros = "", deliveries = "0"] = match;
  return {
    priority: rank === undefined ? Number(priority) : PRIORITY_MAX - Number(rank),
    dueMs: Number(dueMs),
    deliveries: Number(deliveries),
    interruptions: zeros.length,
  };
}

/** The paths of a message queue's keys. */
export class QueuePaths {
  readonly root: string;

  constructor(root: string) {
    this.root = root;
  }

  /** The directory of all messages. The receiver's lock on a message is stored below that message. */
  get messages(): string {
    return `${this.root}/${queueDirectories.messages}`;
  }

  get dead(): string {
    return `${this.root}/${queueDirectories.dead}`;
  }

  /** A path that sorts after all directories of delayed messages, and before those of ready messages. */
  get ready(): string {
    return `${this.messages}/${ready}`;
  }

  /** The directory for immediately deliverable messages of this priority. Higher priorities sort first. */
  readyLane(priority: number): string {
    return `${this.ready}-${PRIORITY_MAX - priority}`;
  }

  /**
   * The directory for delayed messages. These directories sort by due time, earliest first. Each interruption
   * is a leading zero of the deliveries, because stored names have that form, and receivers skip any other.
   */
  laterLane({ dueMs, priority, deliveries, interruptions }: Lane): string {
    const due = String(Math.ceil(dueMs)).padStart(16, "0");
    return `${this.messages}/later-${due}-${priority}-${"0".repeat(interruptions)}${deliveries}`;
  }

  /** Returns the dead-letter path for a message. */
  deadLetter(path: string): string {
    return `${this.dead}/${path.slice(this.messages.length + 1).replace("/", "-")}`;
  }

  /** Whether the path is a dead letter itself, rather than the child key that stores its failure reason. */
  isDeadLetter(path: string): boolean {
    return path.startsWith(`${this.dead}/`) && !path.includes("/", this.dead.length + 1);
  }

  /** Extracts the original priority from a dead letter's name. Defaults to 0. */
  priorityOfDead(path: string): number {
    const name = path.slice(this.dead.length + 1).replace(/-(?=[0-9]{16}$)/, "/");
    return this.place(`${this.messages}/${name}`)?.priority ?? 0;
  }

  /** Parses the path of a message; undefined for any other path. */
  place(path: string): MessageLocation | undefined {
    const name = parseSequentialPath(path)?.directory.slice(this.messages.length + 1);
    const lane = parseLane(name ?? "");
    return lane === undefined ? undefined : { path, ...lane };
  }
}

/**
 * The path of the lock that a receiver holds on a message. Its only entry is attached to the receiver's
 * session.
 */
export function claimOf(message: string): string {
  return `${message}/claim`;
}

/** Whether the path is a receiver's lock on a message, in any queue. */
export function isClaim(lock: string): boolean {
  return parseLane(/.\/messages\/([^/]+)\/\d{16}\/claim$/.exec(lock)?.[1] ?? "") !== undefined;
}

/** Returns the queue of a message or a dead letter, or of a key below one; undefined for any other key. */
export function queueOfKey(path: string): string | undefined {
  const found = /\/(?:messages\/([^/]+)\/|dead\/([^/]+)-)\d{16}(?:\/|$)/.exec(path);
  if (found === null || found.index === 0) return undefined;
  return parseLane(found[1] ?? found[2] ?? "") === undefined ? undefined : path.slice(0, found.index);
}

/** Returns the queue of a dead letter; undefined for any other key. */
export function queueOfDeadLetter(path: string): string | undefined {
  const queue = queueOfKey(path);
  return queue !== undefined && new QueuePaths(queue).isDeadLetter(path) ? queue : undefined;
}

/** Whether the path is a message or a dead letter of any queue, or a key below one. */
export function isQueueKey(path: string): boolean {
  return queueOfKey(path) !== undefined;
}

/**
 * Returns the path of a message's delivery counter. That key's version is the number of deliveries from the
 * message's current lane.
 */
export function deliveriesOf(message: string): string {
  return `${message}/deliveries`;
}

/** Returns the path of the key whose version counts those of the deliveries that a shutdown interrupted. */
export function interruptionsOf(message: string): string {
  return `${message}/interruptions`;
}

/** The message that a receiver's lock belongs to; undefined for any other key. */
export function messageOfClaim(path: string): string | undefined {
  return /^(.*)\/claim\/[0-9]{16}$/.exec(path)?.[1];
}
