import { runInNewContext } from "node:vm";
import { describe, expect, it } from "vitest";
import { clientCalls, connectCall } from "../client/arguments.ts";
import { connect } from "../client/connect.ts";
import { compare } from "../kv/compare.ts";
import { op } from "../kv/op.ts";
import { Handle } from "../process/handle.ts";

const { put, get, list, txn, lock, until, watch, leaseStatus } = clientCalls;

/** Mimics a `Lock` passed as options: its signal would be used, but its fence ignored. */
class Handled extends Handle {
  readonly signal = new AbortController().signal;
  toJSON(): Readonly<Record<string, unknown>> {
    return {};
  }
}
const held = new Handled();

describe("argument validation", () => {
  it("accepts built-in and frozen functions, whose prototype is read-only like that of a class", () => {
    function frozen() {}
    for (const condition of [Boolean, Object.freeze(frozen)])
      expect(() => until("/a", condition)).not.toThrow();
  });

  it.each([
    [
      "a number as a value",
      () => put("/a", 5),
      "put: value: expected a string or a Uint8Array, got the number 5",
    ],
    [
      "an object as a value",
      () => put("/a", { a: 1 }),
      "put: value: expected a string or a Uint8Array, got an object",
    ],
    ["what is awaited no more", () => put("/a", Promise.resolve("b")), "is an `await` missing?"],
    ["wider numbers", () => put("/a", new Uint16Array(1)), "got an object of class Uint16Array"],
    ["half of a pair in a value", () => put("/a", "\ud83d"), "put: value: expected well-formed text"],
    ["half of a pair in a path", () => get("/\udc00"), "get: path: expected well-formed text"],
    ["a path that is none", () => get(undefined), "get: path: expected a string, got nothing"],
    ["a relative path", () => watch("a"), 'watch: path: a path must begin with "/"'],
    ["a path of a directory", () => lock("/a/"), "lock: key: a path must not end with a slash"],
    ["a class", () => until("/a", class {}), "until: condition: expected a function, got a class"],
    ["the root as a lock", () => lock("/"), 'lock: key: expected a path below the root, such as "/locks/a"'],
    [
      "no plain object",
      () => get("/a", new AbortController().signal),
      "expected a plain object of options, got an object of class AbortSignal",
    ],
    ["null for none", () => get("/a", null), "get: options: expected a plain object of options, got null"],
    [
      "a lock in place of its fence",
      () =>
        get(
          "/a",
          new (class Lock {
            key = "/l";
            token = 5;
          })(),
        ),
      "get: options: expected a plain object of options, such as { fence: … }, got an object of class Lock",
    ],
    [
      "text for a number",
      () => get("/a", { revision: "5" }),
      'expected a whole number from 0 to 2^53 - 1, got the string "5"',
    ],
    ["half a number", () => get("/a", { revision: 1.5 }), "got the number 1.5"],
    [
      "a number that is not safe",
      () => leaseStatus(2 ** 53),
      "leaseStatus: id: expected a whole number from 1",
    ],
    [
      "a word that is none",
      () => get("/a", { consistency: "strong" }),
      'expected "linearizable" or "serializable", got the string "strong"',
    ],
    ["text for a flag", () => put("/a", "b", { sequential: "no" }), "expected true or false"],
    ["no signal", () => lock("/a", { signal: new AbortController() }), "expected an AbortSignal"],
    [
      "half a fence",
      () => put("/a", "b", { fence: { key: "/l" } }),
      "put: options.fence.token: expected a whole number from 1",
    ],
    [
      "a condition that answers later",
      () => until("/a", async () => false),
      "until: condition: expected a synchronous function, got an async one",
    ],
    [
      "no kind of event",
      () => watch("/a", { events: ["put", "change"] }),
      "watch: options.events[1]: expected",
    ],
    [
      "text for a list",
      () => watch("/a", { knownPaths: "/a/b" }),
      "watch: options.knownPaths: expected an iterable of paths",
    ],
    ["no transaction", () => txn(undefined), "txn: spec: expected a transaction"],
    [
      "deep inside",
      () => txn({ then: [{ kind: "put", path: "/a", value: 5 }] }),
      "txn: spec.then[0].value: expected",
    ],
  ])("rejects an invalid argument and names it: %s", (_, make, message) => {
    expect(make).toThrow(expect.objectContaining({ code: "INVALID_ARGUMENT" }));
    expect(make).toThrow(message);
  });

  it("rejects unbounded input: a cyclic transaction, too many operations or too many paths", () => {
    const spec: { then: unknown[] } = { then: [] };
    spec.then.push({ kind: "txn", spec });
    expect(() => txn(spec)).toThrow("more than 32 levels deep");
    let wide = op.get("/a");
    expect(() => {
      for (let level = 0; level < 30; level += 1) wide = op.txn({ then: [wide, wide] });
    }).toThrow(expect.objectContaining({ code: "TOO_LARGE" }));
    function* yieldForever(): Generator<string> {
      for (;;) yield "/a".repeat(1_000);
    }
    const options = { onCompacted: "relist", fromRevision: 1, knownPaths: yieldForever() };
    expect(() => watch("/a", options)).toThrow(expect.objectContaining({ code: "TOO_LARGE" }));
  });

  it("accepts every valid form of an argument", () => {
    const other: unknown = runInNewContext("({ value: new Uint8Array([1, 2]), options: { timeoutMs: 5 } })");
    const { value, options } = Object(other);
    expect(put("/a", value, options)).toEqual(["/a", new Uint8Array([1, 2]), { timeoutMs: 5 }]);
    expect(put("/a", Buffer.from("é"), undefined)).toEqual(["/a", new Uint8Array([0xc3, 0xa9]), {}]);
    const timed = { timeoutMs: Number.POSITIVE_INFINITY, signal: undefined };
    expect(put("/a", "😀", timed)).toEqual(["/a", "😀", { timeoutMs: Number.POSITIVE_INFINITY }]);
    class Held {
      get key(): string {
        return "/l";
      }
      get token(): number {
        return 7;
      }
    }
    expect(put("/a", "", { fence: new Held(), lease: { id: 3, ttlMs: 5 } })[2]).toEqual({
      fence: { key: "/l", token: 7 },
      lease: 3,
    });
    expect(watch("/a", { knownPaths: new Set(["/b"]) })[1]).toEqual({ knownPaths: ["/b"] });
    const spec = {
      compares: [compare.value("/a").equals("1")],
      then: [op.put("/a", "2", { lease: "session" })],
    };
    expect(txn(spec)).toEqual([spec, {}]);
  });

  it("accepts the argument forms of earlier versions", () => {
    class TransactionDeadline {
      readonly timeoutMs = 5;
    }
    expect(get("/a", new TransactionDeadline())[1]).toEqual({ timeoutMs: 5 });
    expect(() => put("/a", "b", held)).toThrow("got an object of class Handled");
    expect(get("/a", { timeoutMs: 0 })[1]).toEqual({ timeoutMs: 1 });
    expect(get("/a", { timeoutMs: -5 })[1]).toEqual({ timeoutMs: 1 });
    expect(get("/a", { timeoutMs: Number.NaN })[1]).toEqual({});
    expect(get("/a", { minRevision: 5 })[1]).toEqual({ minRevision: 5 });
    expect(list("/a", { limit: 0 })[1]).toEqual({ limit: 0 });
    expect(watch("/a", { fromRevision: 0 })[1]).toEqual({});
    expect(connectCall("a:1", { session: false, sessionTtlMs: 5_000 })[1]).toMatchObject({ session: false });
  });

  it("accepts txn options in the spec or in the second argument, which takes precedence", () => {
    const fence = { key: "/l", token: 7 };
    expect(txn({ then: [], fence, timeoutMs: 5 })).toEqual([{ then: [] }, { fence, timeoutMs: 5 }]);
    expect(txn({ fence, timeoutMs: 5 }, { timeoutMs: 6 })).toEqual([{}, { fence, timeoutMs: 6 }]);
    expect(txn({ fence }, { fence })).toEqual([{}, { fence }]);
  });

  const fence = { key: "/l", token: 7 };
  it.each([
    [() => put("/a", "b", { ifModRevision: undefined }), "write `entry?.modRevision ?? 0`"],
    [() => clientCalls.delete("/a", { ifModRevision: undefined }), "options.ifModRevision: undefined would"],
    [() => put("/a", "b", { fence: undefined }), "or omit the option"],
    [() => txn({ fence: undefined }), "spec.fence: undefined would"],
    [() => txn({ compares: undefined }), "spec.compares: undefined would"],
    [() => op.txn({ compares: undefined }), "compares: undefined would"],
    [() => txn({ fence }, { fence: undefined }), "options.fence: undefined would"],
    [() => clientCalls.revokeLease(1, { fence: undefined }), "options.fence: undefined would"],
    [() => txn({ fence }, { fence: { key: "/m", token: 8 } }), "different fences"],
    [() => txn({ fence }, { fence: null }), "different fences"],
    [() => txn({ compare: [] }), "did you mean `compares`?"],
    [() => txn({}, { ifModRevision: 1 }), "add `compare.modRevision(path)"],
    [() => txn({ then: [{ ...op.delete("/a"), fence }] }), "spec.then[0]: unknown option `fence`"],
    [() => txn({ then: [{ ...op.delete("/a"), revision: 5 }] }), "unknown option `revision`"],
    [() => op.put("/a", "b", { fence }), "pass it to the outermost `txn`"],
    [() => op.put("/a", "b", { ttlMs: 1_000, lease: 3 }), "either `ttlMs` or `lease`"],
    [() => op.delete("/a", { ifModRevision: undefined }), "add `compare.modRevision(path)"],
    [() => op.txn({ fence }), "pass it to the outermost `txn`"],
    [() => put("/a", "b", { ifAbsent: true }), "unknown option `ifAbsent`: the options are timeoutMs"],
    [() => put("/a", "b", { ...fence, lease: 3 }), "unknown option `key`"],
    [() => put("/a", "b", Object.assign(new (class {})(), { lease: 3, ttl: 5 })), "did you mean `ttlMs`?"],
    [() => lock("/a", { timeoutMS: 5 }), "did you mean `timeoutMs`?"],
    [() => get("/a", { revisoin: 5 }), "did you mean `revision`?"],
    [() => connectCall("a:1", { tls: { cacert: "" } }), "connect: options.tls: unknown option `cacert`"],
  ])("drops no option or condition, and says what to write: case %#", (make, message) => {
    expect(make).toThrow(expect.objectContaining({ code: "INVALID_ARGUMENT" }));
    expect(make).toThrow(message);
  });

  it.each([
    ["", "no endpoint given"],
    ["ftp://host:7400", "expected host:port"],
    [["a:1", 5], "connect: endpoints[1]: expected a string"],
    [{ host: "a" }, "connect: endpoints: expected"],
    ["a:70000", "expected host:port"],
  ])("rejects an invalid connect argument and names it: %j", async (endpoints, message) => {
    const connecting: Promise<unknown> = Reflect.apply(connect, undefined, [endpoints, { session: false }]);
    await expect(connecting).rejects.toMatchObject({
      code: "INVALID_ARGUMENT",
      message: expect.stringContaining(message),
    });
  });
});
