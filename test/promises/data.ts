import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { Compacted, connect, type DetachedLock, type Entry, type Quorate } from "#sdk";
import { longClientTimeouts } from "../cluster/long-timeouts.ts";
import { brokenEtcdData, ETCD_EXPECTED } from "./etcd-data.ts";
import { SingleNode } from "./node.ts";
import { type Broken, placeOf, unpack } from "./released.ts";
import { brokenReplay } from "./replay.ts";
import { brokenWebLocks, type WebLocks } from "./web-locks.ts";

type Json = Readonly<Record<string, unknown>>;

/** Longer values are compared by their hash. */
const VALUE_BYTES_MAX = 200;

function valueJson(value: Uint8Array): unknown {
  if (value.length <= VALUE_BYTES_MAX) return Buffer.from(value).toString("base64");
  return { bytes: value.length, sha256: createHash("sha256").update(value).digest("hex") };
}

function entryOf(entry: Entry | undefined): Json | undefined {
  if (entry === undefined) return undefined;
  const { path, value, createRevision, modRevision, version, lease, timeMs, ttlMs } = entry;
  return { path, value: valueJson(value), createRevision, modRevision, version, lease, timeMs, ttlMs };
}

async function all<T, To>(items: AsyncIterable<T>, to: (item: T) => To): Promise<To[]> {
  const taken: To[] = [];
  for await (const item of items) taken.push(to(item));
  return taken;
}

async function oldestRevision(client: Quorate): Promise<number> {
  try {
    await client.get("/last", { revision: 1 });
    return 1;
  } catch (error) {
    if (error instanceof Compacted) return error.revision;
    throw error;
  }
}

/** Reads all stored data, in the format of `expected.json`. */
export async function contents(client: Quorate): Promise<Json> {
  const oldest = await oldestRevision(client);
  const events: Json[] = [];
  for await (const event of client.watch("/", { recursive: true, fromRevision: oldest, previous: true })) {
    const { kind, path, revision, timeMs, entry, previous } = event;
    events.push({ kind, path, revision, timeMs, entry: entryOf(entry), previous: entryOf(previous) });
    if (path === "/last") break;
  }
  const walk = client.walk("/");
  const entries = await all(walk, entryOf);
  const { keys, bytes } = await client.stat("/");
  const leases = await all(client.leases(), ({ id, ttlMs, session, keyCount }) => ({
    id,
    ttlMs,
    session,
    keyCount,
  }));
  const version = ({
    kind,
    revision,
    entry,
  }: {
    kind: string;
    revision: number;
    entry?: Entry | undefined;
  }) => ({
    kind,
    revision,
    entry: entryOf(entry),
  });
  return {
    revision: walk.revision,
    oldestRevision: oldest,
    keys,
    bytes,
    entries,
    leases: await Promise.all(
      leases.map(async (lease) => ({ ...lease, keys: await all(client.leaseKeys(lease.id), String) })),
    ),
    quotas: await client.quota.list(),
    historyOfVersions: await all(client.history("/versions/v"), version),
    asOfOldest: await all(client.walk("/", { revision: oldest }), entryOf),
    eventsSinceOldest: events,
    continues: (await client.status()).continues ?? [],
    users: await client.auth.listUsers(),
    roles: await client.auth.listRoles(),
    members: (await client.members()).map(({ name, memberId, learner }) => ({ name, memberId, learner })),
  };
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Reports a released version's data that no longer opens, or reads differently. */
export async function brokenData(
  version: string,
  file: string,
  archive: string,
  into: string,
): Promise<Broken[]> {
  unpack(archive, into);
  const promised = placeOf(version, file);
  const expected = JSON.parse(readFileSync(join(into, "expected.json"), "utf8"));
  const flags: string[] = expected.made.flags.split(" ");
  const hasEtcdData = existsSync(join(into, ETCD_EXPECTED));
  const broken = brokenReplay(join(into, "data"));
  broken.push(...(await brokenContents(join(into, "data"), flags, expected, hasEtcdData)));
  // The remaining checks come last, because they add revisions.
  if (hasEtcdData) {
    broken.push(...(await brokenEtcdData(into, flags).catch((error: unknown) => [messageOf(error)])));
  }
  if (expected.detachedLock !== undefined) {
    broken.push(...(await brokenHandles(join(into, "data"), flags, expected)));
  }
  return broken.map((what) => ({ what, promised }));
}

/** Puts of a session whose client had not acknowledged their results. */
interface RetainedResults {
  readonly sessionId: number;
  readonly results: readonly { readonly sequence: number; readonly revision: number }[];
}

/** What an application may have stored: a detached lock, mutation IDs, and the fences of Web Locks. */
interface Handles {
  readonly detachedLock: DetachedLock;
  readonly retainedResults?: RetainedResults;
  readonly webLocks?: WebLocks;
}

async function brokenHandles(
  dataDir: string,
  flags: readonly string[],
  { detachedLock, retainedResults, webLocks }: Handles,
): Promise<string[]> {
  let node: SingleNode | undefined;
  let client: Quorate | undefined;
  try {
    node = await SingleNode.start(dataDir, flags);
    client = await connect(node.endpoint, { ...longClientTimeouts, session: false });
    const broken = retainedResults === undefined ? [] : await brokenResults(client, retainedResults);
    if (webLocks !== undefined) broken.push(...(await brokenWebLocks(node.endpoint, webLocks)));
    await client.renewLock(detachedLock);
    await client.put("/fenced", "", { fence: detachedLock });
    if (!(await client.releaseLock(detachedLock))) broken.push("a stored detached lock cannot be released");
    return broken;
  } catch (error) {
    return [`a stored lock or mutation ID cannot be used: ${messageOf(error)}`];
  } finally {
    await client?.close();
    await node?.stop();
  }
}

async function brokenResults(client: Quorate, { sessionId, results }: RetainedResults): Promise<string[]> {
  const broken: string[] = [];
  for (const { sequence, revision } of results) {
    const outcome = await client.outcome({ sessionId, sequence });
    if (includes(outcome, { kind: "applied", result: { kind: "put", revision } })) continue;
    broken.push(`the stored result of a put at revision ${revision} is ${JSON.stringify(outcome)}`);
  }
  return broken;
}

async function brokenContents(
  dataDir: string,
  flags: readonly string[],
  expected: Json,
  hadEtcdPort: boolean,
): Promise<string[]> {
  let node: SingleNode;
  try {
    node = await SingleNode.start(dataDir, flags);
  } catch (error) {
    return [messageOf(error).replaceAll(dataDir, "a data directory")];
  }
  const client = await connect(node.endpoint, { ...longClientTimeouts, session: false });
  try {
    // Round-trip through JSON to drop undefined fields, as in the recorded file.
    const found: Json = JSON.parse(JSON.stringify(await contents(client)));
    // A node started without its etcd port eventually withdraws that endpoint, which adds a revision.
    const isWithdrawn = hadEtcdPort && found.revision === Number(expected.revision) + 1;
    return Object.keys(found)
      .filter((name) => !(isWithdrawn && name === "revision"))
      .filter((name) => name in expected && !includes(found[name], expected[name]))
      .map((name) => `stored ${name}: ${difference(found[name], expected[name])}`);
  } catch (error) {
    return [`stored data cannot be read: ${messageOf(error)}`];
  } finally {
    await client.close();
    await node.stop();
  }
}

/** Returns whether `found` matches `expected`. Objects may have additional fields. */
export function includes(found: unknown, expected: unknown): boolean {
  if (typeof expected !== "object" || expected === null) return isDeepStrictEqual(found, expected);
  if (typeof found !== "object" || found === null) return false;
  if (Array.isArray(expected) && Array.isArray(found) && found.length !== expected.length) return false;
  return Object.entries(expected).every(([name, each]) => includes(Reflect.get(found, name), each));
}

/** Describes the location of the first difference. */
function difference(found: unknown, expected: unknown): string {
  if (!Array.isArray(found) || !Array.isArray(expected)) {
    return `${JSON.stringify(found)} instead of ${JSON.stringify(expected)}`;
  }
  if (found.length !== expected.length) return `${found.length} instead of ${expected.length}`;
  const at = expected.findIndex((each, index) => !includes(found[index], each));
  return `${JSON.stringify(found[at])} instead of ${JSON.stringify(expected[at])}`.slice(0, 400);
}
