import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { Client, credentials } from "@grpc/grpc-js";
import {
  type CommandBody,
  type MemoryNode,
  type Result,
  startMemoryNode,
  submit,
} from "../../test/memory-node.test-support.ts";

/** A key's current version. */
interface StoredKey {
  readonly text: string;
  readonly lease: number;
  readonly modRevision: number;
}

/**
 * A real server in this process, which a test can inspect and change without a client. It has no timers: a
 * lease ends, and history is compacted, only when the test says so. Paths must be ASCII.
 */
export class RealStore {
  /** A connection to the server, for the scripted nodes in front of it. */
  readonly connection: Client;
  readonly #server: MemoryNode;
  #changesInFlight = 0;
  readonly #waiting: (() => void)[] = [];

  private constructor(server: MemoryNode) {
    this.#server = server;
    this.connection = new Client(server.endpoint, credentials.createInsecure(), {
      "grpc.enable_channelz": 0,
      "grpc.enable_retries": 0,
      "grpc.enable_http_proxy": 0,
      "grpc.max_receive_message_length": -1,
      "grpc.use_local_subchannel_pool": 1,
    });
  }

  static async start(historyId = randomBytes(8).toString("hex")): Promise<RealStore> {
    const store = new RealStore(await startMemoryNode(historyId));
    await new Promise((resolve) => store.connection.waitForReady(Number.POSITIVE_INFINITY, resolve));
    return store;
  }

  async stop(): Promise<void> {
    this.connection.close();
    await this.#server.stop();
  }

  get historyId(): string {
    return this.#server.node.machine.historyId;
  }

  get memberId(): number {
    return this.#server.node.leader;
  }

  get revision(): number {
    return this.#server.node.machine.revision;
  }

  /** The current keys, in the order of their paths. */
  get entries(): ReadonlyMap<string, StoredKey> {
    const read = this.#server.node.machine.read({ kind: "range", key: "/", end: "0", limit: 0, revision: 0 });
    return new Map(
      read.entries.map(({ key, entry }) => [
        key,
        {
          text: Buffer.from(entry.value, "latin1").toString(),
          lease: entry.lease,
          modRevision: entry.modRevision,
        },
      ]),
    );
  }

  /** The path of each put that was applied, in order. */
  get applied(): string[] {
    const changes = this.#server.node.machine.changeLog.since(1);
    return changes.filter(({ entry }) => entry !== undefined).map(({ key }) => key);
  }

  /** The IDs of all leases, sessions included. */
  get leases(): ReadonlySet<number> {
    return new Set(this.#server.node.machine.leasesAfter(0, Number.POSITIVE_INFINITY).map(({ id }) => id));
  }

  get sessions(): ReadonlySet<number> {
    const leases = this.#server.node.machine.leasesAfter(0, Number.POSITIVE_INFINITY);
    return new Set(leases.filter(({ isSession }) => isSession).map(({ id }) => id));
  }

  async put(path: string, text = "", options: PutOptions = {}): Promise<void> {
    await this.#submit(putOf(path, text, options));
  }

  /** Creates empty keys in one revision. */
  async putAll(paths: readonly string[]): Promise<void> {
    await this.#submit({
      kind: "txn",
      compares: [],
      then: paths.map((path) => putOf(path, "", {})),
      otherwise: [],
    });
  }

  async delete(path: string): Promise<void> {
    await this.#submit({ kind: "delete", key: path, end: undefined, subtree: false, returnPrevious: false });
  }

  /** Creates a session that has no client, with the next ID or with one that another store has generated. Resolves with the ID. */
  async createSession(ttlMs: number, id?: number): Promise<number> {
    if (id !== undefined) this.#server.node.machine.renewHistory(this.historyId, id);
    const { lease } = await this.#submit({ kind: "grant", ttlMs, lease: 0, session: true });
    assert.equal(lease, id ?? lease);
    return lease;
  }

  /** Ends a lease or a session, and deletes its keys. */
  async endLease(lease: number): Promise<void> {
    await this.#submit({ kind: "revoke", lease });
  }

  /** Discards the history before this revision. */
  async compact(revision = this.revision): Promise<void> {
    await this.#submit({ kind: "compact", revision });
  }

  /** Calls `send` once the test's changes are applied, so that no request overtakes them. */
  afterChanges(send: () => void): void {
    if (this.#changesInFlight === 0) send();
    else this.#waiting.push(send);
  }

  async #submit(body: CommandBody): Promise<Result> {
    this.#changesInFlight += 1;
    try {
      return await submit(this.#server.node, body);
    } finally {
      this.#changesInFlight -= 1;
      if (this.#changesInFlight === 0) for (const send of this.#waiting.splice(0)) send();
    }
  }
}

interface PutOptions {
  readonly lease?: number;
  readonly sequential?: boolean;
}

function putOf(key: string, text: string, { lease = 0, sequential = false }: PutOptions): CommandBody {
  const value = Buffer.from(text);
  return {
    kind: "put",
    key,
    value,
    lease,
    sequential,
    returnPrevious: false,
    ignoreValue: false,
    ignoreLease: false,
  };
}
