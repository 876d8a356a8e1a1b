import * as v from "valibot";
import { expect } from "vitest";
import { eventually } from "../../test/eventually.ts";
import { collectWarnings } from "../../test/warnings.ts";
import type { ConnectOptions } from "../src/options/options.ts";
import { scriptedCluster } from "./scripted-cluster.ts";

export const schemas = { url: v.optional(v.string(), "default"), extra: v.optional(v.string(), "default") };
export const token = "quorate_0123456789abcdef";
export const [moved, rejected, missing] = [
  "QUORATE_HISTORY_MOVED",
  "QUORATE_HISTORY_REJECTED",
  "QUORATE_DOCUMENT_MISSING",
];

/** Starts clusters that take turns at one address. Call it once in a file, outside its tests. */
export function replaceableClusters() {
  const { startStore, startNode, open } = scriptedCluster();

  /** A cluster whose history ID repeats `digit`. `keys` are stored as JSON below /c, and as text elsewhere. `continued` has a digit for each history that it continues. */
  async function cluster(digit: string, keys: Record<string, string>, continued = "a") {
    const historyId = digit.repeat(16);
    const continues = [...continued].map((each) => each.repeat(16));
    const store = await startStore(historyId);
    const node = await startNode(store);
    const operator = await open(node, { sessionTtlMs: 3_600_000 });
    const put = (path: string, value: string) =>
      operator.put(path, path.startsWith("/c/") ? JSON.stringify(value) : value);
    for (const [path, value] of Object.entries(keys)) await put(path, value);
    return { store, historyId, continues, put, operator };
  }

  type Cluster = Awaited<ReturnType<typeof cluster>>;

  /** The applications' only address, which leads to one cluster at a time. */
  async function addressOf(first: Cluster) {
    const serve = ({ store, historyId, continues }: Cluster, port: number) =>
      startNode(store, { historyId, continues, port });
    let node = await serve(first, 0);
    return {
      node: () => node,
      connect: (options: ConnectOptions = {}) =>
        open(node, { onStateChange: () => undefined, followLeader: false, ...options }),
      async leadTo(next: Cluster) {
        node.stop();
        node = await serve(next, node.port);
      },
    };
  }

  return { cluster, addressOf };
}

/**
 * Leads an address to the clients' own cluster, its successor and a stranger, in an order that the seed
 * chooses, and checks which of them each client uses.
 */
export async function alternateClusters(
  { cluster, addressOf }: ReturnType<typeof replaceableClusters>,
  seed: number,
): Promise<void> {
  let state = seed * 7_919;
  const below = (count: number): number => {
    state = (state * 48_271) % 2_147_483_647;
    return Math.floor((state / 2_147_483_647) * count);
  };
  const warnings = collectWarnings();
  const keysOf = (name: string) => ({ "/c/url": name, [`/s/${name}`]: `${name}:1` });
  const own = await cluster("a", keysOf("own"), "");
  const successor = await cluster("b", keysOf("successor"), "a");
  const stranger = await cluster("c", keysOf("stranger"), below(2) === 0 ? "" : "d");
  const address = await addressOf(own);
  const start = async (options: ConnectOptions) => {
    const client = await address.connect({ session: below(2) === 0, ...options });
    const [config, service] = [await client.config("/c", schemas), await client.discover("/s")];
    const seen = new Set<string>();
    config.onChange(({ documents }) => seen.add(documents.url));
    service.onChange(() => service.available.map(({ id }) => seen.add(id)));
    const { path } = await client.register("/r", "app:1");
    const uses = (name: string) => config.documents.url === name && service.instances[0]?.id === name;
    return { seen, path, uses };
  };
  const [checked, pinned, anonymous] = [
    await start({ token }),
    await start({ history: own.historyId }),
    await start({}),
  ];
  const names = new Map([
    [own, "own"],
    [successor, "successor"],
    [stranger, "stranger"],
  ]);
  const others = below(2) === 0 ? [stranger, successor] : [successor, stranger];
  for (const next of [...others.flatMap((each) => (below(2) === 0 ? [each] : [each, own])), own]) {
    // Sometimes the stranger responds only briefly, at any point of the clients' decisions.
    if (below(2) === 0) {
      await address.leadTo(stranger);
      const untilMs = performance.now() + below(8_000);
      await eventually(() => performance.now() >= untilMs);
    }
    await address.leadTo(next);
    const beganMs = performance.now();
    const followers = next === stranger ? [] : [anonymous, checked];
    await eventually(() =>
      followers.every(({ uses, path }) => uses(names.get(next) ?? "") && next.store.entries.has(path)),
    );
    if (next === own) expect(performance.now() - beganMs).toBeLessThan(30_000);
    // Each client rejects the stranger.
    const rejections = () =>
      warnings.messages().filter((each) => each.includes(`${stranger.historyId} responds`));
    if (next === stranger) await eventually(() => rejections().length >= 3);
    expect([...checked.seen, ...anonymous.seen]).not.toContain("stranger");
    expect([...pinned.seen].filter((name) => name !== "own")).toEqual([]);
    for (const { path } of [checked, pinned, anonymous]) expect(stranger.store.applied).not.toContain(path);
    expect(successor.store.applied).not.toContain(pinned.path);
  }
  expect(new Set(warnings.codes())).toEqual(new Set([moved, rejected, "HISTORY_CHANGED"]));
}
