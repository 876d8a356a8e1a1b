import * as v from "valibot";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { configBounds } from "#common/recipes/configurations";
import { ErrorCode } from "#proto";
import { eventually, eventuallyPasses } from "../../../../test/eventually.ts";
import { collectWarnings, expectWarnings } from "../../../../test/warnings.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../../test-support/scripted-node.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { connect } from "../../client/connect.ts";
import type { Quorate } from "../../client/quorate.ts";
import { InvalidDocument, TooLarge } from "../../errors/quorate-error.ts";
import { CompareFailed } from "../../kv/compare-failed.ts";
import { Entry } from "../../kv/entry.ts";
import type { Schemas } from "./schemas.ts";

steadyClock();

const { startNode } = scriptedCluster();

const schemas = {
  limits: v.object({ requests: v.number(), burst: v.optional(v.number(), 10) }),
  database: v.object({ url: v.string() }),
};
const first = { limits: { requests: 5 }, database: { url: "db1" } };

let node: ScriptedNode;
const clients: Quorate[] = [];

beforeEach(async () => {
  node = await startNode();
});

afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.close()));
});

async function open(): Promise<Quorate> {
  const client = await connect(node.endpoint);
  clients.push(client);
  return client;
}

/** Starts a cluster with an initial configuration, and opens a reader. */
async function published() {
  const client = await open();
  for (const [name, value] of Object.entries(first)) await client.put(`/c/${name}`, JSON.stringify(value));
  return { client, config: await client.config("/c", schemas) };
}

describe("a configuration", () => {
  it("parses no more versions for a publication when it keeps more of them", async () => {
    const { config } = await published();
    using parsed = vi.spyOn(Entry.prototype, "json");
    const counts: number[] = [];
    for (let requests = 0; requests < configBounds.versionsMax; requests++) {
      parsed.mockClear();
      await config.publish({ limits: { requests } });
      counts.push(parsed.mock.calls.length);
    }
    expect(counts.at(-1)).toBe(counts[2]);
  });

  it("does not count malformed versions among those that it keeps", async () => {
    const { client, config } = await published();
    for (let requests = 0; requests < configBounds.versionsMax; requests++)
      await config.publish({ limits: { requests } });
    const { revision } = await client.put(`/c/.versions/after-${config.versions()[2].revision}`, "redacted");
    await client.put("/c/limits", JSON.stringify(first.limits));
    await eventually(() => config.revision > revision);
    for (const requests of [1, 2]) await config.publish({ limits: { requests } });
    expect(config.versions()).toHaveLength(configBounds.versionsMax);
  });

  it("does not publish what the application has changed in a document that it read", async () => {
    const { client } = await published();
    const config = await client.config("/c", { limits: v.any(), database: v.any() });
    config.documents.database.url = "modified";
    await config.publish({ limits: { requests: 6 } });
    expect(config.versions()[0].documents.database).toEqual(first.database);
  });

  it("a config exposes typed schema output and follows changes", async () => {
    const { config, client } = await published();
    const url: string = config.documents.database.url;
    expect([url, config.documents.limits, config.revision]).toEqual(["db1", { requests: 5, burst: 10 }, 2]);
    const next = new Promise((resolve) => config.onChange(resolve));
    await client.put("/c/limits", '{"requests":6}');
    expect(await next).toMatchObject({ revision: 3, documents: { limits: { requests: 6 } } });
    expect(config.documents.limits.requests).toBe(6);
    await config.close();
    expect([config.documents.limits.requests, config.signal.aborted]).toEqual([6, true]);
  });

  it("a config ignores keys that are not documents", async () => {
    const { config, client } = await published();
    const told: number[] = [];
    config.onChange(({ revision }) => told.push(revision));
    await client.put("/c/notes/1", "of an operator");
    const { revision } = await client.put("/c/limits", '{"requests":6}');
    await eventually(() => config.revision === revision);
    expect(told).toEqual([revision]);
  });

  it("publish() respects its timeout even if the change has not reached the local cache", async () => {
    const { config } = await published();
    node.watches.refusal = ErrorCode.UNAVAILABLE;
    node.watches.end(ErrorCode.UNAVAILABLE);
    const startedMs = performance.now();
    await config.publish({ limits: { requests: 7 } }, { timeoutMs: 200 });
    // Ignoring the caller's timeout would take three times the request timeout.
    expect(performance.now() - startedMs).toBeLessThan(4_000);
  });

  it("skips a config listener that an earlier listener unsubscribed", async () => {
    const { config, client } = await published();
    const told: string[] = [];
    const next = new Promise<void>((resolve) => {
      config.onChange(() => {
        told.push("first");
        forget();
        resolve();
      });
    });
    const forget = config.onChange(() => told.push("taken back"));
    await client.put("/c/limits", '{"requests":6}');
    await next;
    await config.publish({ limits: { requests: 7 } });
    expect(told).toEqual(["first", "first"]);
  });

  it("a config keeps the last valid version when a new one is invalid, and reports the problem", async () => {
    const { config, client } = await published();
    const problem = new Promise((resolve) => config.onProblem(resolve));
    await client.put("/c/limits", '{"requests":"many"}');
    expect(await problem).toBeInstanceOf(InvalidDocument);
    expect(config.problem?.issues).toMatchObject([{ document: "limits", path: ["requests"] }]);
    expect([config.documents.limits.requests, config.revision, config.problem?.revision]).toEqual([5, 2, 3]);
    await expect(config.publish({ limits: { requests: 8 } })).rejects.toThrow(/pass ifRevision 3 to replace/);
    const told = new Promise((resolve) => config.onProblem(resolve));
    await client.put("/c/database", "no JSON");
    await told;
    expect(config.problem?.issues.map(({ document }) => document)).toEqual(["limits", "database"]);
    const good = new Promise((resolve) => config.onChange(resolve));
    await client.put("/c/database", '{"url":"db2"}');
    await client.put("/c/limits", '{"requests":7}');
    await good;
    expect([config.documents, config.problem]).toEqual([
      { limits: { requests: 7, burst: 10 }, database: { url: "db2" } },
      undefined,
    ]);
  });

  it("publishes all documents atomically at one revision", async () => {
    const { config } = await published();
    const reader = await (await open()).config("/c", schemas);
    const seen: unknown[] = [];
    const both = new Promise<void>((resolve) => {
      reader.onChange(({ documents }) => {
        seen.push([documents.limits.requests, documents.database.url]);
        if (seen.length === 2) resolve();
      });
    });
    const { revision } = await config.publish({ limits: { requests: 6 }, database: { url: "db2" } });
    expect([config.revision, config.documents.database.url]).toEqual([revision, "db2"]);
    await config.publish({ limits: { requests: 7 } });
    await both;
    expect(seen).toEqual([
      [6, "db2"],
      [7, "db2"],
    ]);
  });

  it("publish() rejects invalid documents and does not overwrite unseen changes", async () => {
    const { config, client } = await published();
    // Simulates a change that is committed but has not reached this reader yet.
    const told = new Promise((resolve) => config.onChange(resolve));
    const written = client.put("/c/limits", '{"requests":6}');
    await expect(config.publish({ limits: { requests: 7 } })).rejects.toBeInstanceOf(CompareFailed);
    await Promise.all([written, told]);
    await expect(config.publish({ limits: { requests: 7 } }, { ifRevision: 2 })).rejects.toThrow(
      /current revision is 3/,
    );
    const wrong = config.publish({ database: JSON.parse('{"url":5}') });
    await expect(wrong).rejects.toMatchObject({ code: "INVALID_DOCUMENT", revision: undefined });
    await expect(config.publish({ database: undefined })).rejects.toThrow(/database/);
    await expect(config.publish(JSON.parse('{"databse":{}}'))).rejects.toThrow(/unknown document/);
    const large = { url: "x".repeat(configBounds.jsonLengthMax) };
    await expect(config.publish({ database: large })).rejects.toBeInstanceOf(TooLarge);
    expect([config.documents.limits.requests, node.store.revision]).toEqual([6, 3]);
  });

  it("only one of two concurrent publishers succeeds, even with different documents", async () => {
    const optional = {
      limits: v.optional(schemas.limits, { requests: 1 }),
      database: v.optional(schemas.database, { url: "" }),
    };
    const [one, other] = await Promise.all([open(), open()]);
    const [mine, theirs] = [await one.config("/new", optional), await other.config("/new", optional)];
    const both = [mine.publish({ limits: { requests: 2 } }), theirs.publish({ database: { url: "db1" } })];
    const ends = await Promise.allSettled(both);
    expect(ends.map(({ status }) => status).sort()).toEqual(["fulfilled", "rejected"]);
    expect(ends.find(({ status }) => status === "rejected")).toMatchObject({
      reason: expect.any(CompareFailed),
    });
  });

  it("a config retains published versions and rolls back to one", async () => {
    const { config, client } = await published();
    const second = await config.publish({ limits: { requests: 6 } }, { note: "busy" });
    await config.publish({ database: { url: "db2" } });
    expect(config.versions().map(({ revision, note }) => [revision, note])).toEqual([
      [4, undefined],
      [second.revision, "busy"],
      [2, undefined],
    ]);
    expect(config.diff(2)).toEqual([
      { path: ["database", "url"], from: "db1", to: "db2" },
      { path: ["limits", "requests"], from: 5, to: 6 },
    ]);
    expect(config.diff(2, second.revision)).toHaveLength(1);
    // Rollback must also replace an invalid document that was written directly.
    const problem = new Promise((resolve) => config.onProblem(resolve));
    await client.put("/c/limits", "{}");
    await problem;
    const { revision } = await config.rollback(second.revision);
    expect([config.documents, config.revision, config.problem]).toEqual([
      { limits: { requests: 6, burst: 10 }, database: { url: "db1" } },
      revision,
      undefined,
    ]);
    expect(config.versions()[0]?.note).toBe("rolled back to revision 3");
    expect(() => config.diff(1)).toThrow(/revision 1 is not kept; the kept revisions are 6, 5, 4, 3, 2/);
  });

  it("a config drops a directly deleted document, and rollback restores it", async () => {
    const client = await open();
    const numbers = { a: v.optional(v.number()), b: v.optional(v.number()) };
    const config = await client.config("/d", numbers);
    const { revision } = await config.publish({ a: 1, b: 2 });
    const thinned = new Promise((resolve) => config.onChange(resolve));
    await client.delete("/d/a");
    await thinned;
    expect(config.versions().map(({ documents }) => documents)).toEqual([{ b: 2 }, { a: 1, b: 2 }]);
    expect(config.diff(revision)).toEqual([{ path: ["a"], from: 1, to: undefined }]);
    await config.rollback(revision);
    expect(config.documents).toEqual({ a: 1, b: 2 });
  });

  it("does not retain a version that has an unparsable document", async () => {
    const { config, client } = await published();
    const problem = new Promise((resolve) => config.onProblem(resolve));
    await client.put("/c/limits", "no JSON");
    await problem;
    await config.publish({ limits: { requests: 6 } }, { ifRevision: 3 });
    expect(config.versions().map(({ revision }) => revision)).toEqual([4]);
  });

  it("treats a version as invalid if a schema returns no result, and continues", async () => {
    const { client } = await published();
    const answers = JSON.parse('{ "1": { "value": 1 }, "3": { "issues": [null] }, "4": { "value": 4 } }');
    const schema: Schemas[string] = {
      "~standard": { version: 1, vendor: "test", validate: (value) => answers[String(value)] },
    };
    await client.put("/d/n", "1");
    const config = await client.config("/d", { n: schema });
    for (const n of [2, 3]) {
      const problem = new Promise((resolve) => config.onProblem(resolve));
      await client.put("/d/n", String(n));
      expect(await problem).toMatchObject({ issues: [{ document: "n" }] });
    }
    const next = new Promise((resolve) => config.onChange(resolve));
    await client.put("/d/n", "4");
    expect(await next).toMatchObject({ documents: { n: 4 } });
  });

  it("a cancelled config does not wait for a schema that never resolves", async () => {
    const { config, client } = await published();
    let answers = true;
    const schema: Schemas[string] = {
      "~standard": {
        version: 1,
        vendor: "test",
        validate: (value) => (answers ? { value } : new Promise<never>(() => undefined)),
      },
    };
    const slow = await client.config("/c", { limits: schema });
    answers = false;
    const late = slow.publish({ limits: 1 }, { timeoutMs: 30 });
    await expect(late).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
    const stop = new AbortController();
    const opening = client.config("/c", { limits: schema }, { signal: stop.signal });
    setTimeout(() => stop.abort(), 30);
    await expect(opening).rejects.toMatchObject({ code: "CANCELLED" });
    expect(config.revision).toBe(slow.revision);
  });

  it("publish() enforces the schema stored in the cluster, regardless of local schemas", async () => {
    const { config, client } = await published();
    const schema = { properties: { limits: { properties: { requests: { maximum: 9 } } } } };
    await expect(config.keepSchema({ type: "nonsense" })).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    for (const unwritable of [{ maximum: 1n }, { toJSON: () => undefined }]) {
      await expect(config.keepSchema(unwritable)).rejects.toMatchObject({
        code: "INVALID_ARGUMENT",
        message: "config.keepSchema: schema: cannot be serialized as JSON",
      });
    }
    await expect(config.keepSchema({ required: ["other"] })).rejects.toMatchObject({
      issues: [{ document: "", path: [], message: expect.stringContaining("other") }],
    });
    await config.keepSchema(schema);
    expect([config.schema, config.versions().length]).toEqual([schema, 1]);
    const other = await (await open()).config("/c", { limits: v.any() });
    await expect(other.publish({ limits: { requests: 10 } })).rejects.toMatchObject({
      code: "INVALID_DOCUMENT",
      issues: [{ document: "limits", path: ["requests"] }],
    });
    await other.publish({ limits: { requests: 9 } });
    // Publish while the stored schema is being changed, so that validation uses an outdated schema.
    const told = config.keepSchema(undefined);
    await expect(other.publish({ limits: { requests: 1 } })).rejects.toBeInstanceOf(CompareFailed);
    await told;
    await client.put("/c/limits", '{"requests":12}');
    await eventuallyPasses(() => expect(config.documents.limits.requests).toBe(12));
    await expect(config.keepSchema(schema)).rejects.toBeInstanceOf(InvalidDocument);
  });

  it("a config retains a bounded number of versions", async () => {
    const { config } = await published();
    for (let i = 0; i < configBounds.versionsMax + 5; i += 1)
      await config.publish({ limits: { requests: i } });
    expect(config.versions()).toHaveLength(configBounds.versionsMax);
    expect(config.diff(config.revision - 5)).toEqual([{ path: ["limits", "requests"], from: 19, to: 24 }]);
  });

  it("warns once of a rejected version, unless there is a listener", async () => {
    const warnings = collectWarnings();
    const { config, client } = await published();
    const reject = async (text) => {
      const { revision } = await client.put("/c/limits", text);
      await eventually(() => config.problem?.revision === revision);
    };
    await reject("{}");
    expect(warnings.codes()).toEqual(["INVALID_DOCUMENT"]);
    config.onProblem(() => undefined);
    await reject("[]");
    expect(warnings.codes()).toEqual(["INVALID_DOCUMENT"]);
  });

  it("a config opens with the last valid version if the current one is invalid, and fails if there is none", async () => {
    expectWarnings("INVALID_DOCUMENT");
    const { config, client } = await published();
    await config.publish({ limits: { requests: 6 } });
    await client.put("/c/limits", "{}");
    const reader = await (await open()).config("/c", schemas);
    expect([reader.documents.limits.requests, reader.problem?.revision]).toEqual([6, 4]);
    await expect(client.config("/none", schemas)).rejects.toBeInstanceOf(InvalidDocument);
    const withDefault = { limits: v.optional(schemas.limits, { requests: 1 }) };
    expect((await client.config("/none", withDefault)).documents.limits).toEqual({ requests: 1, burst: 10 });
  });
});

it("a reader parses no version when a document changes", async () => {
  const client = await open();
  await using config = await client.config("/c", { a: v.unknown(), b: v.unknown() });
  for (let b = 1; b <= 5; b += 1) await config.publish({ a: "first", b });
  using parse = vi.spyOn(JSON, "parse");
  await client.put("/c/a", '"second"');
  await eventually(() => config.documents.a === "second");
  expect(parse.mock.calls.filter(([text]) => text.includes('"documents"'))).toEqual([]);
});

it("what a listener changes in a document does not reach the next state", async () => {
  const client = await open();
  await using config = await client.config("/c", { limits: v.any(), flag: v.any() });
  await config.publish({ limits: { timeout: 5 }, flag: 0 });
  const timeouts: number[] = [];
  config.onChange(({ documents }) => {
    documents.limits.timeout *= 1_000;
    timeouts.push(documents.limits.timeout);
  });
  for (const flag of [1, 2]) {
    await client.put("/c/flag", `${flag}`);
    await eventually(() => config.documents.flag === flag);
  }
  expect(timeouts).toEqual([5_000, 5_000]);
});
