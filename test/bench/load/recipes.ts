import assert from "node:assert/strict";
import type { Quorate, Registration } from "#sdk";
import type { RecipeName } from "../features/rows.ts";
import { forEach, timed, times, type Work } from "./loop.ts";
import { LEASE_TTL_SECONDS, STREAMS_MAX, VALUE } from "./scenario.ts";

/** What a recipe is set up with. */
interface Setting {
  /** A further client, which prepares and verifies. */
  readonly admin: Quorate;
  readonly clients: readonly Quorate[];
  /** An empty directory. */
  readonly path: string;
  /** The amount of data, as `features/rows.ts` defines it. */
  readonly data: number;
}

export interface RecipeLoad {
  readonly work: Work;
  readonly workers: number;
  /** The most operations that a slice may begin. */
  readonly countMax?: number;
  /** Verifies the operations of a slice, and restores the data for the next one. It is not timed. */
  readonly afterSlice?: (operations: number) => Promise<unknown>;
}

type SetUp = (setting: Setting) => RecipeLoad | Promise<RecipeLoad>;

const PERMITS = 5;
const DOCUMENTS = 10;
const DETACHED_TTL_MS = 60_000;
const TEXT = Buffer.from(VALUE).toString();

/** Returns the items in rotation. */
function at<Item>(items: readonly Item[], index: number): Item {
  const item = items[index % items.length];
  assert.ok(item !== undefined);
  return item;
}

/** Each client, or the object that stands for it, repeats the operation. */
function each<Item>(items: readonly Item[], operation: (item: Item) => Promise<unknown>): RecipeLoad {
  return { workers: items.length, work: timed((worker) => operation(at(items, worker))) };
}

/** All clients compete for one key, and release it at once. */
function locking(acquire: (client: Quorate, key: string) => Promise<{ release(): Promise<unknown> }>): SetUp {
  return ({ clients, path }) => each(clients, async (client) => (await acquire(client, path)).release());
}

/** Makes numbered changes, one at a time. Each lasts until every reader has reported its number once. */
function broadcast<Reader>(
  readers: readonly Reader[],
  follow: (reader: Reader, report: (change: number) => void) => unknown,
  change: (change: number) => Promise<unknown>,
): RecipeLoad {
  let current = 0;
  let behind = new Set<Reader>();
  let seen = Promise.withResolvers<void>();
  for (const reader of readers) {
    follow(reader, (number) => {
      if (number === current && behind.delete(reader) && behind.size === 0) seen.resolve();
    });
  }
  return {
    workers: 1,
    work: timed(() => {
      behind = new Set(readers);
      seen = Promise.withResolvers();
      return Promise.all([seen.promise, change(++current)]);
    }),
  };
}

const queueSend: SetUp = ({ admin, clients, path }) => ({
  ...each(
    clients.map((client) => client.queue(path)),
    (queue) => queue.send(VALUE),
  ),
  afterSlice: async (sent) => {
    assert.equal((await admin.queue(path).count()).ready, sent);
    await admin.delete(path, { recursive: true });
  },
});

/** A slice takes about half of the messages at most, so that no receiver waits. */
const queueReceive: SetUp = async ({ admin, clients, path, data }) => {
  const backlog = data + clients.length;
  const sender = admin.queue(path, { lengthMax: 2 * backlog });
  const send = (count: number) =>
    forEach(Array.from({ length: count }), STREAMS_MAX, () => sender.send(VALUE));
  await send(backlog);
  return {
    ...each(
      clients.map((client) => client.queue(path)),
      async (queue) => {
        const message = await queue.receive();
        assert.equal(message.text(), TEXT);
        await message.done();
      },
    ),
    countMax: Math.ceil(data / 2),
    afterSlice: async (received) => {
      assert.equal((await sender.count()).ready, backlog - received);
      await send(received);
    },
  };
};

const transact: SetUp = ({ admin, clients, path }) => ({
  ...each(clients, (client) =>
    client.transact(async (tx) => tx.put(path, String(Number((await tx.get(path))?.text() ?? 0) + 1))),
  ),
  afterSlice: async (increments) => {
    assert.equal((await admin.get(path))?.text(), String(increments));
    await admin.delete(path);
  },
});

interface ConfigDocument {
  readonly change: number;
  readonly settings: Readonly<Record<string, string>>;
}

/** A Standard Schema that accepts what etcd's side decodes. A missing document is valid too. */
const documentSchema = {
  "~standard": {
    version: 1,
    vendor: "bench",
    validate: (value: unknown) => ({ value: { change: 0, settings: {}, ...Object(value) } }),
    types: undefined as { input: ConfigDocument; output: ConfigDocument } | undefined,
  },
} as const;

/** The settings are spread over the documents. One further document, which has none, changes. */
const config: SetUp = async ({ admin, clients, path, data }) => {
  const names = Array.from({ length: DOCUMENTS }, (_, i) => `d${i}`);
  const schemas = Object.fromEntries(["changing", ...names].map((name) => [name, documentSchema]));
  const settings = Object.fromEntries(
    Array.from({ length: Math.ceil(data / DOCUMENTS) }, (_, i) => [`setting${i}`, "value"]),
  );
  const publisher = await admin.config(path, schemas);
  const publish = (change: number) => publisher.publish({ changing: { change, settings: {} } });
  for (const name of names) await publisher.publish({ [name]: { change: 0, settings } });
  await publish(0);
  return broadcast(
    await Promise.all(clients.map((client) => client.config(path, schemas))),
    (reader, report) => reader.onChange(() => report(reader.documents.changing?.change ?? 0)),
    publish,
  );
};

/** The clients share the instances. The first one that they register is the first in ID order. */
function registerAll({ clients, path, data }: Setting): Promise<Registration[]> {
  return times(data, (i) =>
    at(clients, i).register(path, `10.0.${i >> 8}.${i & 255}:8080`, {
      id: String(i).padStart(8, "0"),
      metadata: { change: "0" },
    }),
  );
}

const register: SetUp = (setting) => ({
  workers: 1,
  work: async (_, record) => {
    const beganMs = performance.now();
    const registrations = await registerAll(setting);
    record(beganMs);
    assert.equal((await setting.admin.stat(setting.path)).keys, setting.data);
    await Promise.all(registrations.map((registration) => registration.leave()));
  },
});

function discoverAll({ clients, path, data }: Setting) {
  return Promise.all(
    clients.map(async (client) => {
      const service = await client.discover(path);
      assert.equal(service.instances.length, data);
      return service;
    }),
  );
}

const discover: SetUp = async (setting) => {
  await registerAll(setting);
  return {
    workers: 1,
    work: async (_, record) => {
      const beganMs = performance.now();
      const services = await discoverAll(setting);
      record(beganMs);
      await Promise.all(services.map((service) => service[Symbol.asyncDispose]()));
    },
  };
};

const instanceChange: SetUp = async (setting) => {
  const first = at(await registerAll(setting), 0);
  return broadcast(
    await discoverAll(setting),
    (service, report) => service.onChange((instances) => report(Number(instances[0]?.metadata.change))),
    (change) => first.update({ metadata: { change: String(change) } }),
  );
};

/** Quorate's side of each recipe. `etcd-recipes.go` does the same work. */
export const recipeLoads: Readonly<Record<RecipeName, SetUp>> = {
  put: ({ clients, path }) => each(clients, (client) => client.put(`${path}/key`, VALUE)),
  get: async ({ admin, clients, path }) => {
    await admin.put(`${path}/key`, VALUE);
    return each(clients, async (client) => assert.ok(await client.get(`${path}/key`)));
  },
  mutex: locking((client, key) => client.lock(key)),
  election: ({ clients, path }) =>
    each(clients, async (client) => (await client.campaign(path, "name")).resign()),
  "read-lock": locking((client, key) => client.readLock(key)),
  "write-lock": locking((client, key) => client.writeLock(key)),
  semaphore: locking((client, key) => client.semaphore(key, PERMITS)),
  "detached-lock": ({ clients, path }) =>
    each(clients, async (client) =>
      assert.ok(await client.releaseLock(await client.lockDetached(path, DETACHED_TTL_MS))),
    ),
  "lock-all": ({ clients, path, data }) => {
    const keys = Array.from({ length: data }, (_, i) => `${path}/${i}`);
    return each(clients, async (client) => (await client.lockAll(keys)).release());
  },
  "queue-send": queueSend,
  "queue-receive": queueReceive,
  transact,
  config,
  register,
  discover,
  "instance-change": instanceChange,
  "put-ttl": ({ admin, clients, path }) => {
    let count = 0;
    return {
      ...each(clients, (client) =>
        client.put(`${path}/${count++}`, VALUE, { ttlMs: LEASE_TTL_SECONDS * 1_000 }),
      ),
      afterSlice: async () => assert.equal((await admin.stat(path)).keys, count),
    };
  },
};
