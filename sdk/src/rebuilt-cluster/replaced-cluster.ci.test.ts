import { describe, expect, it } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { collectWarnings } from "../../../test/warnings.ts";
import {
  alternateClusters,
  missing,
  moved,
  rejected,
  replaceableClusters,
  schemas,
  token,
} from "../../test-support/replaceable-clusters.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import type { Quorate } from "../client/quorate.ts";
import { HistoryChanged } from "../errors/quorate-error.ts";

steadyClock();
const clusters = replaceableClusters();
const { cluster, addressOf } = clusters;

describe("a registration in a new history", () => {
  const calls: Record<string, (client: Quorate) => Promise<unknown>> = {
    get: (client) => client.get("/a"),
    stat: (client) => client.stat("/a"),
    keepLeaseAlive: (client) => client.keepLeaseAlive(1),
    lease: (client) => client.lease(5_000),
    watch: (client) => client.watch("/a").next(),
    publish: async (client) => (await client.config("/c", schemas)).publish({ url: "x" }),
    withLock: (client) => client.withLock("/l", () => undefined),
    runWhileLocked: (client) => client.runWhileLocked("/l", () => undefined),
  };
  const cases = Object.entries(calls).flatMap(([name, call]) =>
    (/Lock|lease/.test(name) ? [true] : [true, false]).map((session) => ({ name, call, session })),
  );

  it.for(cases)("is deleted and aborted when $name fails (session: $session)", async ({ call, session }) => {
    const warnings = collectWarnings();
    const [own, next] = [await cluster("a", {}), await cluster("b", { "/c/url": "next" })];
    const address = await addressOf(own);
    const client = await address.connect({ session });
    const { path, signal } = await client.register("/s", "app:1");
    await address.leadTo(next);
    await eventually(() => next.store.entries.has(path));
    expect(signal.aborted).toBe(false);
    await expect(call(client)).rejects.toBeInstanceOf(HistoryChanged);
    await eventually(() => signal.aborted);
    expect([signal.reason, next.store.entries.has(path)]).toEqual([expect.any(HistoryChanged), false]);
    await expect(client.register("/s", "app:1")).rejects.toBeInstanceOf(HistoryChanged);
    expect(warnings.codes()).toEqual([moved, "HISTORY_CHANGED", "HISTORY_CHANGED"]);
  });

  it.for([
    ["until", (client) => client.until("/a", (entry) => entry !== undefined)],
    [
      "observe",
      async (client) => {
        for await (const _ of client.observe("/e"));
      },
    ],
    ["receive", (client) => client.queue("/q").receive()],
    ["consume", (client) => client.queue("/q").consume(() => undefined)],
  ])("is aborted when %s fails, which was already waiting", async ([, wait]) => {
    collectWarnings();
    const address = await addressOf(await cluster("a", {}));
    const client = await address.connect();
    const { signal } = await client.register("/s", "app:1");
    const failure = wait(client).catch((error) => error);
    await eventually(() => address.node().watches.count === 2);
    await address.leadTo(await cluster("b", {}));
    expect(await failure).toBeInstanceOf(HistoryChanged);
    await eventually(() => signal.aborted);
  });

  it("is never written if a call has failed before the move", async () => {
    const warnings = collectWarnings();
    const [own, next] = [await cluster("a", {}), await cluster("b", {})];
    const address = await addressOf(own);
    const client = await address.connect();
    const { signal } = await client.register("/s", "app:1");
    await address.leadTo(next);
    await expect(client.get("/a", { timeoutMs: 60_000 })).rejects.toBeInstanceOf(HistoryChanged);
    await eventually(() => signal.aborted);
    expect([next.store.applied, warnings.codes()]).toEqual([[], [moved, "HISTORY_CHANGED"]]);
  });

  it("outlasts failed calls while a rejected cluster responds", async () => {
    const warnings = collectWarnings();
    const own = await cluster("a", {});
    const address = await addressOf(own);
    const client = await address.connect({ token });
    const registration = await client.register("/s", "app:1");
    await address.leadTo(await cluster("c", {}, ""));
    await eventually(() => warnings.codes().includes(rejected));
    await expect(client.get("/a")).rejects.toBeInstanceOf(HistoryChanged);
    await address.leadTo(own);
    await registration.update({ load: 1 });
    expect([registration.signal.aborted, warnings.codes()]).toEqual([false, [rejected]]);
  });
});

describe("a client", () => {
  it("keeps its values in a cluster that does not continue its own, and follows once that cluster does", async () => {
    const warnings = collectWarnings();
    const next = await cluster("b", { "/c/url": "next" }, "");
    const address = await addressOf(await cluster("a", { "/c/url": "own" }));
    const client = await address.connect();
    const config = await client.config("/c", schemas);
    const { path } = await client.register("/s", "app:1");
    await address.leadTo(next);
    await eventually(() => warnings.codes().length > 0 && config.stale);
    expect(warnings.messages()).toEqual([expect.stringContaining("restart this application")]);
    expect([config.documents.url, next.store.entries.has(path)]).toEqual(["own", false]);
    address.node().continues = ["a".repeat(16)];
    await eventually(() => config.documents.url === "next" && next.store.entries.has(path));
    expect(warnings.codes()).toEqual([rejected, moved]);
  });

  it.for([
    ["a restore of a restore that it has missed", [["c", "ba"]]],
    [
      "two restores of one backup",
      [
        ["b", "a"],
        ["c", "a"],
      ],
    ],
  ])("follows %s", async ([, restores]) => {
    const warnings = collectWarnings();
    const address = await addressOf(await cluster("a", { "/c/url": "own" }));
    const config = await (await address.connect({ token })).config("/c", schemas);
    for (const [digit, continued] of restores) {
      await address.leadTo(await cluster(digit, { "/c/url": digit }, continued));
      await eventually(() => config.documents.url === digit);
    }
    expect(warnings.codes()).toEqual(restores.map(() => moved));
  });

  it("opens a reader only from its fallback while a rejected cluster responds", async () => {
    const warnings = collectWarnings();
    const address = await addressOf(await cluster("a", { "/c/url": "own" }));
    const client = await address.connect({ token });
    const { snapshot } = await client.config("/c", schemas);
    await address.leadTo(await cluster("c", { "/c/url": "stranger" }, ""));
    await expect(client.config("/c", schemas)).rejects.toBeInstanceOf(HistoryChanged);
    const config = await client.config("/c", schemas, { fallback: snapshot, unservedTimeoutMs: 10_000 });
    expect([config.documents.url, config.stale, warnings.codes()]).toEqual(["own", true, [rejected]]);
  });
});

describe("a reader in a new history", () => {
  it("takes each document that exists, and keeps the others, also across a restart", async () => {
    const warnings = collectWarnings();
    const [own, next] = [await cluster("a", { "/c/url": "own", "/c/extra": "own" }), await cluster("b", {})];
    const address = await addressOf(own);
    const config = await (await address.connect()).config("/c", schemas);
    await address.leadTo(next);
    await eventually(() => warnings.codes().includes(missing));
    await (await next.operator.config("/c", schemas)).publish({ url: "next" });
    await eventually(() => config.documents.url === "next");
    const restarted = await next.operator.config("/c", schemas, { fallback: config.snapshot });
    for (const { documents, stale } of [config, restarted])
      expect([documents, stale]).toEqual([{ url: "next", extra: "own" }, true]);
    await next.put("/c/extra", "next");
    await eventually(() => config.documents.extra === "next" && restarted.documents.extra === "next");
    expect([config.stale, restarted.stale]).toEqual([false, false]);
    await restarted.publish({ extra: undefined });
    await eventually(() => config.documents.extra === "default");
    expect(warnings.codes()).toEqual([moved, missing, missing]);
  });

  it("keeps nothing of another cluster after a restart in its own", async () => {
    const warnings = collectWarnings();
    const own = await cluster("a", { "/c/url": "own" });
    const other = await cluster("c", { "/c/url": "stranger", "/c/extra": "stranger" });
    const address = await addressOf(own);
    const config = await (await address.connect()).config("/c", schemas);
    await address.leadTo(other);
    await eventually(() => config.documents.url === "stranger");
    const restartedThere = await other.operator.config("/c", schemas, { fallback: config.snapshot });
    const back = await own.operator.config("/c", schemas, { fallback: config.snapshot });
    const thereAgain = await other.operator.config("/c", schemas, { fallback: back.snapshot });
    for (const { snapshot } of [config, restartedThere, thereAgain]) {
      const { documents, stale } = await own.operator.config("/c", schemas, { fallback: snapshot });
      expect([documents, stale]).toEqual([{ url: "own", extra: "default" }, false]);
    }
    expect(warnings.codes()).not.toContain(missing);
  });

  it("keeps nothing of its retired cluster after a start there by mistake", async () => {
    collectWarnings();
    const [retired, own] = [await cluster("a", { "/c/url": "old" }), await cluster("b", { "/c/url": "own" })];
    let config = await retired.operator.config("/c", schemas);
    for (const { operator } of [own, retired, own]) {
      config = await operator.config("/c", schemas, { fallback: config.snapshot });
      await retired.put("/c/extra", "old");
    }
    expect([config.documents, config.stale]).toEqual([{ url: "own", extra: "default" }, false]);
  });

  it("keeps nothing but its own values after a start in a retired cluster that was emptied", async () => {
    collectWarnings();
    const [retired, own] = [await cluster("a", { "/c/url": "old" }), await cluster("b", { "/c/url": "own" })];
    let config = await retired.operator.config("/c", schemas);
    await config.close();
    await retired.operator.delete("/c/url");
    for (const { operator } of [own, retired])
      config = await operator.config("/c", schemas, { fallback: config.snapshot });
    expect([config.documents.url, config.stale]).toEqual(["own", true]);
  });

  it("gives the other instances ten seconds to return after the first", async () => {
    const warnings = collectWarnings();
    const own = await cluster("a", { "/s/1": "one:1", "/s/2": "two:1", "/s/3": "three:1" });
    const next = await cluster("b", { "/s/4": "one:1" });
    const address = await addressOf(own);
    const service = await (await address.connect()).discover("/s");
    const seen: unknown[] = [];
    service.onChange(() => seen.push([service.available.map(({ address }) => address), service.stale]));
    await address.leadTo(next);
    await eventually(() => seen.length > 0);
    expect(seen).toEqual([[["one:1", "two:1", "three:1"], true]]);
    await next.put("/s/5", "two:1");
    await eventually(() => !service.stale && service.instances.length === 2);
    expect([service.available.map(({ id }) => id), warnings.codes()]).toEqual([["4", "5"], [moved]]);
    expect(seen.at(-1)).toEqual([["one:1", "two:1"], false]);
  });

  it("keeps nothing of another cluster when its own is back", async () => {
    const warnings = collectWarnings();
    const own = await cluster("a", { "/c/url": "own" });
    const address = await addressOf(own);
    const client = await address.connect();
    const openReaders = async () => ({
      config: await client.config("/c", schemas),
      service: await client.discover("/s", { keepLastMs: 3_600_000 }),
    });
    const first = await openReaders();
    await address.leadTo(
      await cluster("c", { "/c/url": "stranger", "/c/extra": "stranger", "/s/1": "stranger:1" }),
    );
    await eventually(
      () => first.config.documents.extra === "stranger" && first.service.instances.length === 1,
    );
    const second = await openReaders();
    await address.leadTo(own);
    for (const { config, service } of [first, second]) {
      await eventually(() => config.documents.url === "own" && service.instances.length === 0);
      expect([config.documents.extra, config.stale, service.available]).toEqual(["default", false, []]);
    }
    expect(new Set(warnings.codes())).toEqual(new Set([moved, "QUORATE_DOCUMENT_DELETED"]));
  });
});

it.for([1, 2])("no client uses a stranger or registers there (seed %i)", (seed) =>
  alternateClusters(clusters, seed),
);
