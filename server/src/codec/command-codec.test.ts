import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { describe, expect, it } from "vitest";
import { NEWEST_LEVEL, OLDEST_LEVEL } from "#common/feature-levels";
import { CommandBatchSchema } from "#proto";
import type { CommandBody } from "../state-machine/command.ts";
import {
  compare,
  compareValue,
  del,
  put,
  range,
  subtreeOf,
  txn,
} from "../state-machine/machine.test-support.ts";
import { decodeBatch, encodeBatch } from "./command-codec.ts";
import { UnknownFormat, withCurrentRules } from "./command-format.ts";

const plain = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined };

function roundTrip(body: CommandBody): CommandBody | undefined {
  const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
  return decodeBatch(encodeBatch({ origin: 1n, batchId: 1, commands: [command] })).commands[0]?.body;
}

describe("command codec", () => {
  it("a command batch round-trips through the codec", () => {
    const batch = {
      origin: 0xfedc_ba98_7654_3210n,
      batchId: 2 ** 40,
      commands: [
        {
          sessionId: 2 ** 52,
          sequence: 2 ** 50,
          lowestPending: 7,
          fence: { key: "/lock/\xc3\xa4", token: 2 ** 51, owner: "firstQueued" } as const,
          body: put("/a", "v"),
        },
        { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body: put("", "") },
      ],
    };
    expect(decodeBatch(encodeBatch(batch))).toEqual(batch);
  });

  const relations = ["equal", "notEqual", "less", "greater"] as const;
  const numbers = ["version", "createRevision", "modRevision", "lease"] as const;
  const bodies: CommandBody[] = [
    put("/k\0\xff", "\0\xff", { lease: 2 ** 52, sequential: true, returnPrevious: true }),
    put("/k", "", { ignoreValue: true, ignoreLease: true }),
    put("/l", "", { sequential: true, lease: 1, lock: { kind: "mutex", permits: 0, onlyIfFree: false } }),
    put("/l/read", "", { lock: { kind: "read", permits: 0, onlyIfFree: true } }),
    put("/l/write", "", { lock: { kind: "write", permits: 0, onlyIfFree: false } }),
    put("/l/turn", "", { lock: { kind: "semaphore", permits: 2 ** 52, onlyIfFree: true } }),
    del("/k", { subtree: true, returnPrevious: true }),
    del("/k", { end: "/l" }),
    del("/k", { end: "" }),
    txn(
      [
        ...relations.map((relation) => compareValue("/a", relation, "\xfe", "")),
        ...numbers.map((kind) => compare("/a", kind, "less", 2 ** 52, "/b")),
        subtreeOf(compare("/a", "version", "equal", 0)),
      ],
      [
        range("/a", { end: "/b", limit: 5, revision: 9, keysOnly: true, countOnly: true }),
        range("/d/last\0", { end: "/d0", childrenOf: "/d/" }),
        range("/", { end: "0", childrenOf: "/" }),
        txn([], [put("/x")], [del("/y")]),
      ],
      [put("/z", "1")],
    ),
    { kind: "grant", ttlMs: 10_000, lease: 5, session: true },
    { kind: "revoke", lease: 2 ** 52 },
    { kind: "expire", term: 12, leases: [1, 2 ** 52], asOfIndex: 1_000 },
    {
      kind: "checkpoint",
      term: 12,
      asOfIndex: 1_000,
      leases: [
        { id: 1, remainingMs: 0 },
        { id: 2 ** 52, remainingMs: 86_400_000 },
      ],
    },
    { kind: "compact", revision: 2 ** 52 },
    { kind: "quota", key: "/caf\xc3\xa9", keysMax: 2 ** 52, bytesMax: 7 },
    { kind: "limits", spaceBytesMax: 2 ** 52, sessionResultBytesMax: 5 },
    { kind: "historyId", id: "0123456789abcdef" },
    { kind: "acknowledge" },
    { kind: "raise", revision: 2 ** 52 },
    {
      kind: "import",
      revision: 9,
      changes: [
        { key: "/a", modRevision: 7, entry: { value: "v", createRevision: 3, version: 2, lease: "-7" } },
        { key: "/b", modRevision: 8, entry: undefined },
      ],
      leases: [{ id: "-7", ttlMs: 5_000, remainingMs: 2_000 }],
    },
    {
      kind: "member",
      memberId: 2 ** 52,
      name: "n1",
      peerAddress: "h:1",
      clientEndpoint: "é:2",
      format: 1,
      incarnation: "0f",
    },
    {
      kind: "member",
      memberId: 1,
      name: "n1",
      peerAddress: "h:1",
      clientEndpoint: "h:2",
      format: 9,
      incarnation: "0f",
      placement: { zone: "", leaderPriority: 0, seeksVote: true },
    },
  ];

  it.each(bodies.map((body) => [body.kind, body] as const))(
    "a %s command round-trips through the codec",
    (_, body) => {
      expect(roundTrip(body)).toEqual(body);
    },
  );

  it("writes one format, and a newer one only for the record of a newer level", () => {
    const formatOf = (...bodies: CommandBody[]) => {
      const commands = bodies.map((body) => ({ ...plain, body }));
      return fromBinary(CommandBatchSchema, encodeBatch({ origin: 1n, batchId: 1, commands })).format;
    };
    const member = bodies.find(({ kind }) => kind === "member");
    expect(formatOf(put("/a"), member)).toBe(OLDEST_LEVEL);
    expect(formatOf(put("/a"), { ...member, clusterLevel: NEWEST_LEVEL + 1 })).toBe(NEWEST_LEVEL + 1);
  });

  it.each(["firstBelow", "firstQueued", "firstContender", "anyQueued"])(
    "keeps a fence's rule %s",
    (owner) => {
      const fence = { key: "/lock", token: 5, owner };
      const bytes = encodeBatch({ origin: 1n, batchId: 1, commands: [{ ...plain, fence, body: put("/a") }] });
      expect(decodeBatch(bytes).commands[0]?.fence).toEqual(fence);
    },
  );

  it("keeps the further locks of a fence", () => {
    const others = [
      { key: "/caf\xc3\xa9", token: 2 ** 52, owner: "firstContender" },
      { key: "/rw/read", token: 6, owner: "anyQueued" },
    ];
    const fence = { key: "/lock", token: 5, owner: "firstContender", others };
    const bytes = encodeBatch({ origin: 1n, batchId: 1, commands: [{ ...plain, fence, body: put("/a") }] });
    expect(decodeBatch(bytes).commands[0]?.fence).toEqual(fence);
  });

  it("a new command is attributed to its user, and may grant a lease with any ID", () => {
    const proposed = (command) =>
      decodeBatch(
        encodeBatch({ origin: 1n, batchId: 1, commands: [withCurrentRules({ ...plain, ...command })] }),
      ).commands[0];
    expect(proposed({ body: put("/a"), user: "anna" })).toMatchObject({ user: "anna", attributed: true });
    expect(proposed({ body: put("/a"), user: "" }).attributed).toBeUndefined();
    const grant = { kind: "grant", ttlMs: 1_000, lease: "-5", session: false };
    expect(proposed({ body: grant }).body).toMatchObject({ lease: "-5", allowsAnyId: true });
  });

  it.each([
    { ...txn([], [put("/claim", "")], []), usesReserve: true },
    txn([], [put("/lock", "", { sequential: true, lease: 1, unlessEtcdQueued: true })]),
    {
      kind: "grant",
      ttlMs: 1_000,
      lease: 0,
      session: true,
      client: { host: "web", pid: 7, application: "shop" },
    },
  ])("keeps the optional fields of a $kind", (body) => {
    expect(roundTrip(body)).toMatchObject(body);
  });

  it("copies values, so that a kept one does not pin the entry it came in", () => {
    const long = Uint8Array.from({ length: 1_025 }, (_, at) => at);
    const commands = [put("/a", "value"), put("/b", long)].map((body) => ({
      sessionId: 0,
      sequence: 0,
      lowestPending: 0,
      fence: undefined,
      body,
    }));
    const bytes = Buffer.from(encodeBatch({ origin: 1n, batchId: 1, commands }));
    const [short, copied] = decodeBatch(bytes).commands.map(({ body }) => body);
    bytes.fill(0);
    expect(short).toEqual(put("/a", "value"));
    expect(copied).toEqual(put("/b", long));
    const value = copied?.kind === "put" ? copied.value : "";
    expect(typeof value === "string" ? 0 : value.buffer.byteLength).toBe(long.length);
  });

  it("the codec rejects a range end that would be decoded as an unbounded range", () => {
    expect(() => roundTrip(del("", { end: "\0" }))).toThrow(RangeError);
  });

  it("rejects a command batch in an unknown format", () => {
    const newer = toBinary(CommandBatchSchema, create(CommandBatchSchema, { format: NEWEST_LEVEL + 1 }));
    expect(() => decodeBatch(newer)).toThrow(UnknownFormat);
    expect(() => decodeBatch(newer)).toThrow(`command format ${NEWEST_LEVEL + 1}`);
    expect(() => decodeBatch(new Uint8Array(0))).toThrow(UnknownFormat);
    const present = toBinary(CommandBatchSchema, create(CommandBatchSchema, { format: 2 }));
    expect(decodeBatch(present).commands).toEqual([]);
    expect(() => decodeBatch(present, 1)).toThrow(
      "command format 2, but this node supports only up to command format 1",
    );
  });

  it("refuses a command of a kind it does not know", () => {
    const batch = create(CommandBatchSchema, { format: 1, commands: [{ sessionId: 1n }] });
    expect(() => decodeBatch(toBinary(CommandBatchSchema, batch))).toThrow(UnknownFormat);
  });
});
